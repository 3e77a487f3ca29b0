package source

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// DifferencesFromGit describes how the checkout differs from Git's: missing submodules, LFS and .gitattributes conversions.
func (c *Checkout) DifferencesFromGit() []string {
	var out []string
	c.index.describeConversions(c.index.root, &out)
	fetched := c.Fetched()
	for _, name := range c.index.submodules {
		if !slices.Contains(fetched, name) {
			out = append(out, fmt.Sprintf("the files of the submodule %s are missing", name))
		}
	}
	return out
}

// conversions are the attributes that change a file's content on checkout.
var conversions = []string{"filter=", "eol=crlf", "working-tree-encoding=", "ident"}

// describeConversions appends to out a description of each .gitattributes rule below e that converts files.
func (x *Index) describeConversions(e *entry, out *[]string) {
	for _, child := range e.children {
		switch {
		case child.dir():
			x.describeConversions(child.entry, out)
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
		return attribute == c || (strings.HasSuffix(c, "=") && strings.HasPrefix(attribute, c))
	})
}

// A Conversion is how Git changes a file on checkout.
type Conversion struct {
	// Filter is the name of the file's filter, or "".
	Filter string
	// Builtin is an attribute that changes the content without a filter, such as "eol=crlf", or "".
	Builtin string
}

// Attributes finds the conversions that the .gitattributes files of a tree configure. It is not safe for concurrent use.
type Attributes struct {
	index *Index
	rules map[string][]attributeRule // by directory
}

type attributeRule struct {
	glob       string
	attributes []string
}

// Attributes returns a reader of the tree's .gitattributes files.
func (x *Index) Attributes() *Attributes {
	return &Attributes{index: x, rules: map[string][]attributeRule{}}
}

// Of returns the conversion of a file. As in Git, deeper files and later lines take precedence.
func (a *Attributes) Of(file string) Conversion {
	values := map[string]string{}
	for dir := file; dir != "."; {
		dir = path.Dir(dir)
		for _, rule := range slices.Backward(a.rulesIn(dir)) {
			if !doublestar.MatchUnvalidated(rule.glob, strings.TrimPrefix(file, dir+"/")) {
				continue
			}
			for _, attribute := range slices.Backward(rule.attributes) {
				name, _, _ := strings.Cut(strings.TrimLeft(attribute, "-!"), "=")
				values[name] = cmp.Or(values[name], attribute)
			}
		}
	}
	var c Conversion
	if filter, set := strings.CutPrefix(values["filter"], "filter="); set {
		c.Filter = filter
	}
	for _, name := range []string{"eol", "ident", "working-tree-encoding"} {
		if converts(values[name]) {
			c.Builtin = values[name]
		}
	}
	return c
}

func (a *Attributes) rulesIn(dir string) []attributeRule {
	rules, known := a.rules[dir]
	if known {
		return rules
	}
	data, _ := a.index.FileSystem().ReadFile(path.Join(dir, ".gitattributes")) // most directories have none
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		if len(fields) < 2 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		glob := strings.TrimPrefix(fields[0], "/")
		if !strings.Contains(fields[0], "/") {
			glob = "**/" + glob
		}
		rules = append(rules, attributeRule{glob, fields[1:]})
	}
	a.rules[dir] = rules
	return rules
}
