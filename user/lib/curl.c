// SPDX-License-Identifier: GPL-2.0-only
/*
 * curl.c: loads libcurl on first use. It pulls in 30 more libraries, whose relocations take 0.7 MB
 * in each process, and most runs of `chaos inject` need none of them. Each function here forwards
 * to the library's function of the same name, so callers only include <curl/curl.h>.
 *
 * If the library is missing, constructors return NULL, as if memory had run out.
 */
#include "lib/log.h"

/* Hide the header's declaration, whose first parameter is const only in newer versions. */
#define curl_url_get curl_url_get_of_header
#include <curl/curl.h>
#undef curl_url_get
CURLUcode curl_url_get(const CURLU *u, CURLUPart part, char **ret, unsigned int flags);

#include <dlfcn.h>
#include <endian.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

/* The header has macros with these names, which check types. The functions are defined here. */
#undef curl_easy_getinfo
#undef curl_easy_setopt
#undef curl_multi_setopt
#undef curl_share_setopt

static void *library;
static bool is_7_88;

static void load(void)
{
	CURLcode (*init)(long) = NULL;
	curl_version_info_data *(*version)(CURLversion) = NULL;
	void *f;

	library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
	if (!library)
		library = dlopen("libcurl-gnutls.so.4", RTLD_NOW | RTLD_LOCAL);
	f = library ? dlsym(library, "curl_global_init") : NULL;
	memcpy(&init, &f, sizeof(f));
	if (!init || init(CURL_GLOBAL_DEFAULT)) {
		log_error("HTTP does not work: %s; install the package libcurl4",
			  library ? "libcurl does not start" : dlerror());
		library = NULL;
		return;
	}
	f = dlsym(library, "curl_version_info");
	memcpy(&version, &f, sizeof(f));
	is_7_88 = version && version(CURLVERSION_NOW)->version_num >> 8 == 0x0758;
}

static void *find(const char *name)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, load);
	return library ? dlsym(library, name) : NULL;
}

/* Call the library's function @name with @args (in parentheses), or yield @otherwise without it. */
#define CALL(name, args, otherwise)                             \
	({                                                      \
		static void *_Atomic found;                     \
		typeof(&(name)) call;                           \
		void *f = found;                                \
                                                                \
		if (!f)                                         \
			found = f = find(#name);                \
		memcpy(&call, &f, sizeof(f));                   \
		f ? call args : (typeof(call args))(otherwise); \
	})

#define FUNCTION(result, name, params, args, otherwise) \
	result name params                              \
	{                                               \
		return CALL(name, args, otherwise);     \
	}

/* Without the library no object was created, so there is nothing to free. */
#define FREE(name, type)                    \
	void name(type *p)                  \
	{                                   \
		if (p)                      \
			CALL(name, (p), 0); \
	}

/* The last argument is a long, a pointer or a curl_off_t, which 64-bit ABIs all pass alike. */
#define OPTION(result, name, handle, option, otherwise)      \
	result name(handle *h, option o, ...)                \
	{                                                    \
		void *value;                                 \
		va_list ap;                                  \
                                                             \
		va_start(ap, o);                             \
		value = va_arg(ap, void *);                  \
		va_end(ap);                                  \
		return CALL(name, (h, o, value), otherwise); \
	}
static_assert(sizeof(long) == sizeof(void *) && sizeof(curl_off_t) == sizeof(void *), "64 bits");

/* clang-format off */
FUNCTION(CURL *, curl_easy_init, (void), (), NULL)
FUNCTION(CURLcode, curl_easy_perform, (CURL *h), (h), CURLE_FAILED_INIT)
FUNCTION(const char *, curl_easy_strerror, (CURLcode code), (code), "libcurl is missing")
FUNCTION(char *, curl_easy_escape, (CURL *h, const char *text, int len), (h, text, len), NULL)
FUNCTION(CURLHcode, curl_easy_header,
	 (CURL *h, const char *name, size_t i, unsigned int origin, int request, struct curl_header **ret),
	 (h, name, i, origin, request, ret), CURLHE_MISSING)
FUNCTION(CURLcode, curl_easy_send, (CURL *h, const void *buf, size_t len, size_t *ret_n), (h, buf, len, ret_n), CURLE_FAILED_INIT)
FUNCTION(CURLcode, curl_easy_recv, (CURL *h, void *buf, size_t size, size_t *ret_n), (h, buf, size, ret_n), CURLE_FAILED_INIT)
OPTION(CURLcode, curl_easy_setopt, CURL, CURLoption, CURLE_FAILED_INIT)
OPTION(CURLcode, curl_easy_getinfo, CURL, CURLINFO, CURLE_FAILED_INIT)
FREE(curl_easy_reset, CURL)
FREE(curl_easy_cleanup, CURL)

FUNCTION(CURLM *, curl_multi_init, (void), (), NULL)
FUNCTION(CURLMcode, curl_multi_add_handle, (CURLM *m, CURL *h), (m, h), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMcode, curl_multi_remove_handle, (CURLM *m, CURL *h), (m, h), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMcode, curl_multi_perform, (CURLM *m, int *ret_running), (m, ret_running), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMsg *, curl_multi_info_read, (CURLM *m, int *ret_left), (m, ret_left), NULL)
FUNCTION(CURLMcode, curl_multi_assign, (CURLM *m, curl_socket_t fd, void *arg), (m, fd, arg), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMcode, curl_multi_socket_action, (CURLM *m, curl_socket_t fd, int events, int *ret_running),
	 (m, fd, events, ret_running), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMcode, curl_multi_poll,
	 (CURLM *m, struct curl_waitfd *fds, unsigned int n, int timeout_ms, int *ret_ready),
	 (m, fds, n, timeout_ms, ret_ready), CURLM_INTERNAL_ERROR)
FUNCTION(CURLMcode, curl_multi_cleanup, (CURLM *m), (m), CURLM_OK)
OPTION(CURLMcode, curl_multi_setopt, CURLM, CURLMoption, CURLM_INTERNAL_ERROR)

FUNCTION(CURLSH *, curl_share_init, (void), (), NULL)
FUNCTION(CURLSHcode, curl_share_cleanup, (CURLSH *s), (s), CURLSHE_OK)
OPTION(CURLSHcode, curl_share_setopt, CURLSH, CURLSHoption, CURLSHE_NOMEM)

FUNCTION(CURLU *, curl_url, (void), (), NULL)
FUNCTION(CURLUcode, curl_url_get, (const CURLU *u, CURLUPart part, char **ret, unsigned int flags), (u, part, ret, flags),
	 CURLUE_OUT_OF_MEMORY)
FUNCTION(CURLUcode, curl_url_set, (CURLU *u, CURLUPart part, const char *text, unsigned int flags),
	 (u, part, text, flags), CURLUE_OUT_OF_MEMORY)
FREE(curl_url_cleanup, CURLU)

FUNCTION(struct curl_slist *, curl_slist_append, (struct curl_slist *l, const char *text), (l, text), NULL)
FREE(curl_slist_free_all, struct curl_slist)
FREE(curl_free, void)
FUNCTION(time_t, curl_getdate, (const char *text, const time_t *unused), (text, unused), -1)
FUNCTION(curl_version_info_data *, curl_version_info, (CURLversion age), (age), NULL)
/* clang-format on */

/*
 * If a stream ends after a GOAWAY, libcurl 7.88 (Debian 12) sees that nghttp2 wants to read no more,
 * and reports success without delivering the data and the trailers of its last read. No option
 * prevents that, so the program exports two functions of nghttp2, which libcurl then calls. They make
 * such a session seem to go on. Its last byte stays unconsumed, because libcurl would otherwise read
 * the socket again, and would also discard the trailers if the server has closed it.
 */
struct nghttp2_session;
uint32_t nghttp2_session_get_next_stream_id(struct nghttp2_session *s);
void *nghttp2_session_find_stream(struct nghttp2_session *s, int32_t id);
int nghttp2_session_want_read(struct nghttp2_session *s);
ssize_t nghttp2_session_mem_recv(struct nghttp2_session *s, const uint8_t *in, size_t n);

/* The session that had the latest input, if it has ended but must seem to go on. */
static thread_local const struct nghttp2_session *prolonged;

static bool has_ended(struct nghttp2_session *s)
{
	return !CALL(nghttp2_session_want_read, (s), 1);
}

/* Our connections have one stream at a time. */
static int32_t latest_stream(struct nghttp2_session *s)
{
	return (int32_t)(CALL(nghttp2_session_get_next_stream_id, (s), 1) - 2);
}

static bool has_stream(struct nghttp2_session *s)
{
	return CALL(nghttp2_session_find_stream, (s, latest_stream(s)), NULL);
}

/* In a session that goes on, libcurl would take RST_STREAM with NO_ERROR for the end of the body. */
static bool has_reset(struct nghttp2_session *s, const uint8_t *in, size_t n)
{
	const uint32_t id = htobe32((uint32_t)latest_stream(s));
	uint8_t frame[13] = {0, 0, 4, 3};

	memcpy(frame + 5, &id, sizeof(id));
	return memmem(in, n, frame, sizeof(frame));
}

int nghttp2_session_want_read(struct nghttp2_session *s)
{
	return s == prolonged || !has_ended(s);
}

ssize_t nghttp2_session_mem_recv(struct nghttp2_session *s, const uint8_t *in, size_t n)
{
	const bool had_stream = has_stream(s);
	ssize_t r;

	prolonged = is_7_88 && !had_stream && has_ended(s) ? s : NULL;
	if (prolonged)
		return 0;
	r = CALL(nghttp2_session_mem_recv, (s, in, n), -1);
	if (r <= 0 || !is_7_88 || !had_stream || !has_ended(s) || has_stream(s) ||
	    has_reset(s, in, n))
		return r;
	prolonged = s;
	return r - 1;
}
