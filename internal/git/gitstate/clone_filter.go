package gitstate

// Smudges reports whether a filter of the clone changes files on checkout. It does not run the filter. Without Git, only the
// clone's own configuration is read.
func (c *Clone) Smudges(filter string) bool {
	configured := c.settings().Section("filter").Subsection(filter)
	for _, key := range []string{"process", "smudge"} {
		command, set := c.gitConfig().last("filter." + filter + "." + key)
		if !set {
			command = configured.Option(key)
		}
		if command != "" && command != "cat" {
			return true
		}
	}
	return false
}
