package driver

// An UntrustedSource marks code as untrusted, such as that of a pull request from a fork. No driver runs it and nothing is fetched for it.
type UntrustedSource struct{ Reason string }
