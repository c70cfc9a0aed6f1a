#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-only
#
# lease.sh NODE: acquires or renews the lease on the address for 10 seconds. It fails if another router has it.
redis-cli -h witness eval "
	if (redis.call('get', KEYS[1]) or ARGV[1]) == ARGV[1] then
		return redis.call('set', KEYS[1], ARGV[1], 'ex', 10)
	end" 1 vip "$1" | grep -qx OK
