package driver

// A StringTyper knows which values of a Unit its tool converts to strings.
type StringTyper interface {
	// DeclaresString reports whether the Unit's source declares a string for the value at pointer, below spec.
	DeclaresString(s Subject, pointer string) bool
}
