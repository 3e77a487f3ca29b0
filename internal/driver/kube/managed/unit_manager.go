package managed

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// maxManager is the server's limit on the length of a field manager's name.
const maxManager = 128

// UnitManager returns the name under which a Unit owns fields. It must never change.
func UnitManager(environment, unit string) string {
	name := UnitPrefix + environment + "-" + unit
	characters := []rune(name)
	if len(characters) <= maxManager {
		return name
	}
	return string(characters[:maxManager-17]) + "-" + document.SHA256Hex([]byte(name))[:16]
}
