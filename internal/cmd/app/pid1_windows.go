package app

// underInit is for containers, where the program may be PID 1.
func underInit() (code int, ok bool) { return 0, false }
