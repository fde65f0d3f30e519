# golangci-lint v2. What the house rules enforce (imports, clocks, goroutines, map order, globals, lengths) is not
# repeated here: the test is the law, this is what it does not see.
version: "2"

linters:
  default: none
  enable:
    - errcheck     # an error that nobody looked at
    - errorlint    # == and type switches on errors that may be wrapped
    - govet        # what go vet knows
    - ineffassign  # a value that is never read
    - misspell     # spelling, in names and comments too
    - revive       # exported names without a comment, and the rules below
    - staticcheck  # bugs, deprecated calls, simplifications
    - unconvert    # conversions that convert nothing
    - unused       # code that nothing reaches
  settings:
    errcheck:
      exclude-functions: # the command's output ends the program by itself when it cannot be written
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - io.WriteString
        - (*os.File).Close
        - os.Remove # of what is left behind after an error that is reported
        - os.RemoveAll # of scratch folders
        - (*io.PipeReader).Close
        - (*io.PipeWriter).CloseWithError
    revive:
      enable-all-rules: false
      rules:
        - name: exported
          arguments: [disableStutteringCheck]
        - name: package-comments
        - name: receiver-naming
        - name: redefines-builtin-id
          disabled: true # min, max and real read well as names
        - name: unreachable-code
        - name: waitgroup-by-value
    staticcheck:
      checks: ["all", "-QF*", "-ST*"] # bugs and simplifications, not taste
  exclusions:
    rules:
      - path: (_test\.go|internal/ziti/testkit/hostingtest/)
        linters: [errcheck, errorlint, revive, unconvert]
      - path: model/catalogue\.go
        text: should have its own declaration # the numbers of bugs, ten to a line

formatters:
  enable:
    - gofmt # one layout for all
