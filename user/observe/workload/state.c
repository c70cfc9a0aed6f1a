// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/state.h"

#include <inttypes.h>
#include <string.h>

bool load__is_relayed(const struct load *l, const struct load_worker *p)
{
	return l->cfg.peers.exchange && p->instance.netns_fd < 0 &&
	       (p->instance.remote || !p->suspended_ns);
}

unsigned int load__first_client(const struct load *l, const struct load_worker *p)
{
	return (unsigned int)(p - l->instances);
}

struct request_variables load__variables(const struct load *l, const struct load_worker *p)
{
	return (struct request_variables){
		.run = l->run,
		.workload = l->cfg.w.name,
		.lookup = p->instance.lookup,
		.lookup_arg = p->instance.lookup_arg,
	};
}

static struct store_spec client_spec(const struct load *l, const struct load_worker *p, int client)
{
	return (struct store_spec){
		.log = l->cfg.w.check && !strcmp(l->cfg.w.check, "log"),
		.ip = p->instance.ip,
		.host = p->instance.host,
		.port = p->instance.port ?: l->cfg.w.port,
		.name = l->key_prefix,
		.run = l->run,
		.mark = l->cfg.shared_run_id ?: l->run,
		.object = l->object,
		.accounts = l->cfg.w.accounts,
		.balance = l->cfg.w.balance,
		.unchecked = l->unchecked,
		.client = client,
		.prepared = l->prepared,
		.tls = &l->cfg.w.http.options.tls,
		.token = http_options__token(&l->cfg.w.http.options),
		.login = &l->cfg.w.login,
		.login_token = &p->counts->login_token,
		.topic = &l->cfg.w.topic,
		.custom = l->cfg.custom,
		.lookup = p->instance.lookup,
		.lookup_arg = p->instance.lookup_arg,
	};
}

struct store_spec load__spec(const struct load *l, const struct load_worker *p, int client)
{
	struct store_spec spec = client_spec(l->cfg.log ?: l, p, client);
	const unsigned int index = client < 0 ? load__first_client(l, p) : (unsigned int)client;

	spec.first_offsets = l->first_offsets;
	spec.timeout_ns = l->cfg.w.timeout_ns;
	spec.session_timeout_ns = l->cfg.w.session_timeout_ns;
	spec.lease_ns = l->cfg.w.lease_ns;
	if (!l->cfg.log)
		return spec;
	spec.consumer = &l->cfg.w.consumer;
	spec.max_run_ns = l->cfg.max_run_ns;
	/* Each run has a new name, so that it inherits no committed offsets. */
	snprintf(spec.subscription, sizeof(spec.subscription), "chaos-%s-%" PRIx64 "-%u",
		 l->cfg.w.name, l->cfg.shared_run_id ?: l->run, spec.consumer->group ? 0 : index);
	return spec;
}

struct store_spec load__aux_spec(const struct load *l, const struct load_worker *p, int client)
{
	struct store_spec spec = load__spec(l, p, client);

	spec.ip = l->cfg.aux_ip;
	spec.host = l->cfg.aux_host;
	spec.port = l->cfg.aux_port ?: spec.port;
	return spec;
}

int load__open_tls(const struct load_worker *p, struct error *err)
{
	/* The worker has a copy of the workload, which it may change. */
	struct tls_options *tls = (struct tls_options *)load__spec(p->load, p, -1).tls;

	/*
	 * The NATS library adds OpenSSL's default CAs to ours, and parses them for each connection,
	 * which takes so long that requests time out.
	 */
	if (!p->load->cfg.custom && (tls__pem(tls, PEM_CA) || tls->insecure)) {
		setenv("SSL_CERT_FILE", "/dev/null", 1);
		setenv("SSL_CERT_DIR", "/dev/null", 1);
	}
	/* A URL is resolved as an application would do it, so that a `dns` fault affects it. */
	if (!p->load->cfg.custom && !p->load->cfg.w.http.url) {
		tls__pin_host(tls, p->instance.host, p->instance.ip);
		tls__pin_host(tls, p->load->cfg.aux_host, p->load->cfg.aux_ip);
	}
	return tls__open_files(tls, err);
}
