package app

// underInit always returns false, because Windows has no PID 1.
func underInit() (code int, ok bool) { return 0, false }
