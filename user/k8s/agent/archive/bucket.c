// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/archive/bucket.h"

#include "lib/cleanup.h"
#include "systems/transport/http.h"

#include <string.h>

enum { TIMEOUT_S = 30, RESPONSE_MAX = 4096 };

struct bucket {
	CURL *easy;
	char *url;	   /* without a trailing slash */
	char *credentials; /* KEY:SECRET */
	char *token;	   /* the header with the session token, or NULL */
	char sigv4[100];
	char response[RESPONSE_MAX + 1];
	size_t len;
};

static size_t on_body(char *v, size_t size, size_t n, void *arg)
{
	struct bucket *b = arg;
	size_t space = RESPONSE_MAX - b->len, more = size * n < space ? size * n : space;

	memcpy(b->response + b->len, v, more);
	b->len += more;
	b->response[b->len] = '\0';
	return size * n;
}

int bucket__open(const char *url, struct bucket **ret, struct error *err)
{
	static const char *const needed[] = {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"};
	const char *token = getenv("AWS_SESSION_TOKEN"), *region = getenv("AWS_REGION"), *path;
	struct bucket *b;

	path = !strncmp(url, "http://", 7)    ? strchr(url + 7, '/')
	       : !strncmp(url, "https://", 8) ? strchr(url + 8, '/')
					      : NULL;
	if (!path || !path[1] || strpbrk(url, "?#@ "))
		return err__set(
			err, -EINVAL,
			"`%.200s` is not a bucket URL; expected one like https://s3.eu-central-1.amazonaws.com/BUCKET/PREFIX",
			url);
	for (size_t i = 0; i < ARRAY_SIZE(needed); i++)
		if (!getenv(needed[i]) || !*getenv(needed[i]))
			return err__set(err, -EINVAL, "the environment variable %s is not set",
					needed[i]);
	b = xcalloc(1, sizeof(*b));
	b->easy = curl_easy_init();
	b->url = xstrdup(url);
	b->credentials = xasprintf("%s:%s", getenv(needed[0]), getenv(needed[1]));
	if (token && *token)
		b->token = xasprintf("X-Amz-Security-Token: %s", token);
	snprintf(b->sigv4, sizeof(b->sigv4), "aws:amz:%.64s:s3",
		 region && *region ? region : "us-east-1");
	if (!b->easy) {
		bucket__close(b);
		return err__set(err, -ENOMEM, "libcurl cannot be initialized");
	}
	while (b->url[strlen(b->url) - 1] == '/')
		b->url[strlen(b->url) - 1] = '\0';
	*ret = b;
	return 0;
}

void bucket__close(struct bucket *b)
{
	if (!b)
		return;
	curl_easy_cleanup(b->easy);
	free(b->url);
	free(b->credentials);
	free(b->token);
	free(b);
}

/* Report only the error code, such as NoSuchBucket, because the response may contain the key. */
static int http_error(const struct bucket *b, long status, struct error *err)
{
	const char *code = strstr(b->response, "<Code>");
	size_t n = 0;

	if (code) {
		code += strlen("<Code>");
		n = strspn(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789");
	}
	return err__set(err, -EACCES, "HTTP status %ld%s%.*s", status, n ? ", " : "",
			n < 60 ? (int)n : 60, n ? code : "");
}

int bucket__put(struct bucket *b, const char *name, const char *type, bool gzip, const void *v,
		size_t n, struct error *err)
{
	_cleanup_free_ char *url = xasprintf("%s/%s", b->url, name),
			    *content = xasprintf("Content-Type: %s", type);
	struct curl_slist *headers = NULL;
	long status = 0;
	CURLcode code;

	headers = curl_slist_append(headers, content);
	/* S3 requires this header, and the signature covers it. */
	headers = curl_slist_append(headers, "X-Amz-Content-Sha256: UNSIGNED-PAYLOAD");
	if (gzip)
		headers = curl_slist_append(headers, "Content-Encoding: gzip");
	if (b->token)
		headers = curl_slist_append(headers, b->token);
	b->len = 0;
	b->response[0] = '\0';
	curl_easy_reset(b->easy);
	curl_easy_setopt(b->easy, CURLOPT_URL, url);
	curl_easy_setopt(b->easy, CURLOPT_CUSTOMREQUEST, "PUT");
	curl_easy_setopt(b->easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)n);
	curl_easy_setopt(b->easy, CURLOPT_POSTFIELDS, v);
	curl_easy_setopt(b->easy, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(b->easy, CURLOPT_AWS_SIGV4, b->sigv4);
	curl_easy_setopt(b->easy, CURLOPT_USERPWD, b->credentials);
	curl_easy_setopt(b->easy, CURLOPT_TIMEOUT, (long)TIMEOUT_S);
	curl_easy_setopt(b->easy, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(b->easy, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(b->easy, CURLOPT_WRITEDATA, b);
	code = curl_easy_perform(b->easy);
	curl_slist_free_all(headers);
	if (code)
		return err__set(err, http__errno(b->easy, code), "%s", curl_easy_strerror(code));
	curl_easy_getinfo(b->easy, CURLINFO_RESPONSE_CODE, &status);
	return status / 100 == 2 ? 0 : http_error(b, status, err);
}
