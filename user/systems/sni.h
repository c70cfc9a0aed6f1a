/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sni.h: sends the server name (SNI) for client libraries that do not, and that do not expose their
 * TLS objects either, such as libnats 3.4 and libmariadb 3.3. It works if they use OpenSSL.
 */
#ifndef CHAOS_SYSTEMS_SNI_H
#define CHAOS_SYSTEMS_SNI_H

#include "systems/library.h"
#include "systems/transport/tls.h"

/*
 * Until sni__end(), the TLS connections that @library opens in this thread send the DNS name of the
 * server at @ip, if it has one; see tls__host(). The library must be loaded.
 */
void sni__begin(enum library_id library, const struct tls_options *tls, const char *ip);
void sni__end(void);

#endif
