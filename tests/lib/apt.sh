# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# apt.sh: downloads packages from other Debian releases, using apt with private directories and sources, so that the
# host is not modified.

# shellcheck disable=SC2034 # for the scripts that source this
debian_keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# debian_mirror: prints the host's Debian mirror, or deb.debian.org if it has none.
debian_mirror()
{
	local mirror

	# shellcheck disable=SC2016 # apt expands it
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' 2>/dev/null | head -n 1)
	mirror=${mirror%/}
	echo "${mirror:-http://deb.debian.org/debian}"
}

# configure_apt DIR: writes DIR/apt.conf, for `apt-get -c`. The sources go in DIR/sources.list. Dates are not checked,
# because the host's clock may be wrong and old releases are not re-signed.
configure_apt()
{
	mkdir -p "$1"/{lists,cache/archives} && : >"$1/status" || return
	cat >"$1/apt.conf" <<-END
	#clear APT::Update::Post-Invoke;
	#clear APT::Update::Post-Invoke-Success;
	#clear DPkg::Post-Invoke;
	Dir::Etc::sourcelist "$1/sources.list";
	Dir::Etc::sourceparts "-";
	Dir::State::lists "$1/lists";
	Dir::State::status "$1/status";
	Dir::Cache "$1/cache";
	APT::Sandbox::User "root";
	Acquire::Languages "none";
	Acquire::Check-Valid-Until "false";
	Acquire::Check-Date "false";
	Acquire::Retries "2";
	Acquire::http::Timeout "20";
	END
}
