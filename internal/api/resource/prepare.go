package resource

// HasPrepare reports whether Units of a kind accept spec.prepare.
func HasPrepare(kind string) bool { return shapesOf(kind).authored.Field("prepare") != nil }
