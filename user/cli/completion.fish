# SPDX-License-Identifier: GPL-2.0-only
#
# fish completion for chaos(1): delegates to the bash completion.
function __chaos_complete
    set -q CHAOS_COMPLETION; or set -l CHAOS_COMPLETION (path dirname (path dirname (command -s chaos)))/share/bash-completion/completions/chaos
    bash $CHAOS_COMPLETION (commandline -cp | string collect) 2>/dev/null
end
complete -c chaos -f -a '(__chaos_complete)'
