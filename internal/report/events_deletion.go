package report

// NothingRemoved reports that delete removed found nothing to mark.
type NothingRemoved struct{ Environment string }

func (NothingRemoved) event() {}
func (e NothingRemoved) note() Note {
	return notef("SKIP", "every Unit of %s has a document at HEAD, belongs to a partition or is marked already", e.Environment)
}

// RetainedAlready reports a request to finish a deletion that has finished without destroying anything.
type RetainedAlready struct{ Unit string }

func (RetainedAlready) event() {}
func (e RetainedAlready) note() Note {
	return notef("SKIP", "%s is deleted already, and its artifacts stay in their registries", e.Unit)
}
