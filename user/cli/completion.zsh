#compdef chaos
# SPDX-License-Identifier: GPL-2.0-only
#
# zsh completion for chaos(1): delegates to the bash completion.
local script=${CHAOS_COMPLETION:-${commands[chaos]:h:h}/share/bash-completion/completions/chaos}
local -a found=("${(@f)$(bash "$script" "${(j: :)words[1,CURRENT]}" 2>/dev/null)}")

# A completion that ends in a colon or a slash is incomplete, so it gets no trailing space.
compadd -Q -S '' -- "${(@M)found:#*[:/]}"
compadd -Q -- "${(@)found:#*[:/]}"
