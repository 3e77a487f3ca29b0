package source

import (
	"fmt"
	"slices"
	"strings"
)

// Unlike describes how a checkout of the Index differs from Git's: submodules, LFS and .gitattributes conversions.
func (x *Index) Unlike() []string {
	var out []string
	x.unlike(x.root, &out)
	return out
}

// conversions are the attributes that change a file's content on checkout.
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
				continue // reported if the file is an input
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
