/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ca_store.h: OpenSSL 3.0 is so slow at parsing a bundle of CA certificates that clients which each
 * do it for their connection time out. So all connections of a worker share one parsed copy.
 */
#ifndef CHAOS_CA_STORE_H
#define CHAOS_CA_STORE_H

#include <curl/curl.h>

/*
 * Makes @easy verify servers with the certificates in @path, instead of those of its options.
 * Returns false if @path is NULL or libcurl does not use OpenSSL 3; the options then apply.
 */
bool ca_store__use(CURL *easy, const char *path);

#endif
