import CommandArguments

struct CompletionsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "completions",
        abstract: "Print the completion script for a shell.",
        discussion: """
            bash:  starling completions bash > ~/.local/share/bash-completion/completions/starling
            zsh:   starling completions zsh > "${fpath[1]}/_starling"
            fish:  starling completions fish > ~/.config/fish/completions/starling.fish
            """)

    @Argument(help: "The shell: bash, zsh or fish.")
    var shell: CompletionShell

    func run() { Terminal.lines(StarlingCommand.completionScript(for: shell)) }
}
