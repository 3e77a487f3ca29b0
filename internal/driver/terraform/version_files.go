package terraform

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A pin requests a tool. An empty product or version leaves that choice open.
type pin struct {
	product Product
	version string
	// from names the file, field or input that makes the request.
	from string
	// warning explains why a version file was ignored.
	warning string
}

const toolVersionsFile = ".tool-versions"

var exactVersion = regexp.MustCompile(`^v?([0-9]+\.[0-9]+\.[0-9]+(?:-[0-9A-Za-z.]+)?)$`)

// requested returns the tool that the root module in dir asks for: by the Unit's fields, the run's options or a version file.
func (t *tools) requested(unit settings, tree fs.FS, dir string) (pin, error) {
	product := productNamed(unit.Tool)
	if unit.Version != "" {
		return pin{product: product, version: unit.Version, from: "spec.terraform.version"}, nil
	}
	if t.options.Tool != "" && (product == "" || product == productAt(t.options.Tool)) {
		return pin{product: productAt(t.options.Tool)}, nil
	}
	inputs := slices.DeleteFunc([]pin{
		{product: Terraform, version: t.options.TerraformVersion, from: "the input terraform-version"},
		{product: OpenTofu, version: t.options.TofuVersion, from: "the input opentofu-version"},
	}, func(p pin) bool { return p.version == "" || product != "" && p.product != product })
	if len(inputs) > 0 {
		return onlyPin(inputs)
	}
	return findVersionFile(tree, dir, product)
}

// findVersionFile searches dir and its parents, as version managers do. If product is set, pins of the other tool are skipped.
func findVersionFile(tree fs.FS, dir string, product Product) (pin, error) {
	for at := dir; fs.ValidPath(at); at = path.Join(at, "..") {
		for _, names := range [][]string{{".terraform-version", ".opentofu-version"}, {toolVersionsFile}} {
			pins, err := readPins(tree, at, names)
			if err != nil {
				return pin{}, err
			}
			pins = slices.DeleteFunc(pins, func(p pin) bool { return product != "" && p.product != product })
			if len(pins) == 0 {
				continue
			}
			p, err := onlyPin(pins)
			if err != nil && (at != dir || names[0] == toolVersionsFile) {
				// A shared file also serves other programs, and a version manager on PATH may resolve it.
				return pin{product: product, warning: "The tool on PATH is used instead of a pinned version: " + err.Error()}, nil
			}
			return p, err
		}
	}
	return pin{product: product}, nil
}

// readPins reads the version files with the given names in dir.
func readPins(tree fs.FS, dir string, names []string) ([]pin, error) {
	var pins []pin
	for _, name := range names {
		file := path.Join(dir, name)
		data, err := fs.ReadFile(tree, file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil { // Windows editors and PowerShell write byte order marks
			data, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), data)
		}
		if err != nil {
			return nil, &driver.Error{Op: "read " + file, Err: err}
		}
		var lines []string
		for line := range strings.Lines(string(data)) {
			if line, _, _ = strings.Cut(line, "#"); strings.TrimSpace(line) != "" {
				lines = append(lines, strings.TrimSpace(line))
			}
		}
		if name != toolVersionsFile {
			p := pin{product: productAt(name), from: file}
			if len(lines) > 0 {
				p.version = lines[0]
			}
			pins = append(pins, p)
			continue
		}
		for _, line := range lines {
			if words := strings.Fields(line); len(words) > 1 && productNamed(words[0]) != "" {
				pins = append(pins, pin{product: productNamed(words[0]), version: words[1], from: file})
			}
		}
	}
	return pins, nil
}

// onlyPin requires a single pin with an exact version.
func onlyPin(pins []pin) (pin, error) {
	p := pins[0]
	if len(pins) > 1 {
		detail := fmt.Sprintf("both %s and %s are given", p.from, pins[1].from)
		if p.from == pins[1].from {
			detail = p.from + " lists both tools"
		}
		return pin{}, &driver.Error{Op: "terraform", Detail: detail, Fix: "keep one of the two, or set spec.terraform.tool"}
	}
	m := exactVersion.FindStringSubmatch(p.version)
	if m == nil {
		return pin{}, &driver.Error{Op: string(p.product),
			Detail: fmt.Sprintf("%s asks for %q, which is not an exact version", p.from, p.version),
			Fix:    `write a version such as 1.11.4; ranges and "latest" would make runs differ`}
	}
	p.version = m[1]
	return p, nil
}
