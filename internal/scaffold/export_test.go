package scaffold

// SetRelease does what the linker does in a release.
func SetRelease(name string) { release = name }
