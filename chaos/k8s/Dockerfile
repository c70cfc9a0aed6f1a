# SPDX-License-Identifier: GPL-2.0-only
#
# docker build -t chaos:0.1.0 -f chaos/k8s/Dockerfile .
#
# For reproducible builds, the base image is pinned by digest and the packages by a date on snapshot.debian.org. For security
# updates, use a newer snapshot: `--build-arg SNAPSHOT=20270101T000000Z`. To use your own mirror, set DEBIAN and SECURITY.
ARG BASE=debian:bookworm-20261104-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
FROM ${BASE} AS base
ARG SNAPSHOT=20261201T000000Z
ARG DEBIAN=http://snapshot.debian.org/archive/debian/$SNAPSHOT
ARG SECURITY=http://snapshot.debian.org/archive/debian-security/$SNAPSHOT
RUN sed -i -e "s,http://deb.debian.org/debian-security,$SECURITY," -e "s,http://deb.debian.org/debian\$,$DEBIAN," \
		/etc/apt/sources.list.d/debian.sources && \
	echo 'Acquire::Check-Valid-Until "false";' >/etc/apt/apt.conf.d/snapshot

FROM base AS build
WORKDIR /src
COPY .ci .ci
RUN .ci/install build
COPY . .
RUN make -j"$(nproc)" O=/build /build/chaos && strip /build/chaos

FROM base
# The libraries that chaos links, and those that probes and workloads load on demand. The tools are for the commands of
# experiments.
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y && \
	DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
	libbpf1 libelf1 zlib1g libfyaml0 libjansson4 libcurl4 libhiredis0.14 libmnl0 libtre5 libseccomp2 libmicrohttpd12 \
	libpq5 libmariadb3 librabbitmq4 libzookeeper-mt2 librdkafka1 libnats3.4 libsqlite3-0 ca-certificates curl tzdata && rm -rf /var/lib/apt/lists/*
COPY --from=build /build/chaos /usr/bin/chaos
# The SBOM is /usr/share/doc/chaos/sbom.spdx.json.
COPY chaos/k8s/sbom /usr/lib/chaos/sbom
RUN mkdir -p /usr/share/doc/chaos && /usr/lib/chaos/sbom chaos /usr/bin/chaos >/usr/share/doc/chaos/sbom.spdx.json
# `run --kubeconfig`, `check` and `report` do not need root. The DaemonSet runs as root, because the agents enter pods'
# namespaces.
USER 65532:65532
ENTRYPOINT ["/usr/bin/chaos"]
CMD ["agent"]
