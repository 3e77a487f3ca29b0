package source

import (
	"fmt"
	"slices"
	"strings"
)

// Unlike names what a checkout of git would have and a checkout of an Index has not: files of submodules, files that Git LFS keeps, and
// conversions that a .gitattributes file asks for. Each is a part of a sentence, in the order of the paths.
func (x *Index) Unlike() []string {
	var out []string
	x.unlike(x.root, &out)
	return out
}

// conversions are attributes by which git writes another content than the commit has.
var conversions = []string{"filter=", "eol=crlf", "working-tree-encoding=", "ident"}

func (x *Index) unlike(e *entry, out *[]string) {
	for _, child := range e.children {
		switch {
		case child.file.Mode == ModeSubmodule:
			*out = append(*out, fmt.Sprintf("the files of the submodule %s are missing", child.file.Path))
		case child.dir():
			x.unlike(child.entry, out)
		case child.name == ".gitattributes" && !child.file.Symlink():
			data, err := x.tree.ReadFile(child.file.Path)
			if err != nil {
				continue // whoever needs the file is told
			}
			for line := range strings.Lines(string(data)) {
				fields := strings.Fields(line)
				if len(fields) > 1 && !strings.HasPrefix(fields[0], "#") && slices.ContainsFunc(fields[1:], converts) {
					*out = append(*out, fmt.Sprintf("%s is as it was committed, without the conversion of %s (%s)",
						fields[0], child.file.Path, strings.Join(fields[1:], " ")))
				}
			}
		}
	}
}

func converts(attribute string) bool {
	return slices.ContainsFunc(conversions, func(c string) bool {
		return attribute == c || strings.HasSuffix(c, "=") && strings.HasPrefix(attribute, c)
	})
}
