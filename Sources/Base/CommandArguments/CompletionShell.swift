/// A shell for which there is a completion script.
public enum CompletionShell: String, CaseIterable, ExpressibleByArgument {
    case bash, zsh, fish
}

extension ParsableCommand {
    /// A script that passes the typed words to the program. It lists no commands, so it stays right after an upgrade.
    public static func completionScript(for shell: CompletionShell) -> String {
        let program = CommandPath(root: Self.self).name
        switch shell {
        case .bash: return bashScript(for: program)
        case .zsh: return zshScript(for: program)
        case .fish: return fishScript(for: program)
        }
    }
}

private func bashScript(for program: String) -> String {
    #"""
    _\#(program)() {
        # Bash splits COMP_WORDS at = and : too. The added dot keeps an empty last word.
        local -a typed
        IFS=$' \t\n' read -a typed <<< "${COMP_LINE:0:COMP_POINT}."
        typed[-1]=${typed[-1]%.}
        # Bash replaces only $2, which is the end of the last word.
        local start=${typed[-1]%"$2"} offer
        COMPREPLY=()
        while IFS= read -r offer; do
            offer=${offer%%$'\t'*}
            if [[ -n $offer ]]; then COMPREPLY+=("${offer#"$start"}"); fi
        done < <("${1/#\~\//$HOME/}" \#(Completions.request) "${typed[@]:1}" 2> /dev/null)
    }
    complete -o bashdefault -o default -F _\#(program) \#(program)
    """#
}

private func zshScript(for program: String) -> String {
    #"""
    #compdef \#(program)
    _\#(program)() {
        local line
        local -a offers
        for line in ${(f)"$(${~words[1]} \#(Completions.request) "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2> /dev/null)"}; do
            offers+=("${${line/$'\t'/:}%:}")
        done
        if (( $#offers )); then
            _describe '\#(program)' offers
        else
            compset -P '-*='
            _files
        fi
    }
    # Zsh either loads this file from $fpath at the first completion, or the user sources it.
    if [[ $zsh_eval_context[-1] == loadautofunc ]]; then
        _\#(program) "$@"
    else
        compdef _\#(program) \#(program)
    fi
    """#
}

private func fishScript(for program: String) -> String {
    #"""
    function __\#(program)_offers
        set -l typed (commandline --current-process --cut-at-cursor --tokenize)
        set -l unfinished (commandline --current-token --cut-at-cursor)
        set -l program (string replace --regex '^~/' "$HOME/" -- $typed[1])
        set -e typed[1]
        set -l offers ($program \#(Completions.request) $typed "$unfinished" 2> /dev/null)
        if test -n "$offers"
            printf '%s\n' $offers
        else
            set -l parts (string match --regex -- '^(-[^=]*=|)(.*)' "$unfinished")
            printf '%s\n' "$parts[2]"(__fish_complete_path "$parts[3]")
        end
    end
    complete --command \#(program) --no-files --arguments '(__\#(program)_offers)'
    """#
}
