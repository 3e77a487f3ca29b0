package ownership

// RenameAdvice returns the edit that renames a desired Unit, given the qualified names.
func RenameAdvice(from, to string) string {
	return renameAdvice(&Claimant{Unit: to}, &Claimant{Unit: from}).text
}
