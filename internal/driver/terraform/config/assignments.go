package config

// Assignments returns the text of each value in a var file, by the name of its variable.
func Assignments(name string, data []byte) map[string]string {
	file, _ := parse(name, data) // the tool reports the errors
	attributes, _ := file.Body.JustAttributes()
	texts := map[string]string{}
	for variable, attribute := range attributes {
		texts[variable] = string(attribute.Expr.Range().SliceBytes(data))
	}
	return texts
}
