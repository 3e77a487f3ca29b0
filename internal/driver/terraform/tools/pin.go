package tools

import (
	"cmp"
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

// A Pin requests a tool. An empty product or version leaves that choice open.
type Pin struct {
	Product Product
	Version string
	// From names the file, field or input that makes the request.
	From string
	// Ignored is the error of a version file whose version was ignored, or nil. If that file names one product, it still decides Product.
	Ignored *driver.Error
}

// Warning says that the version of a version file was ignored, and which product runs. runs is "" if that is unknown. It returns "" if
// no version was ignored.
func (p Pin) Warning(runs Product) string {
	switch {
	case p.Ignored == nil:
		return ""
	case p.Product != "":
		return fmt.Sprintf("%s, so %s must be in PATH, and runs in any version; %s", p.Ignored.Detail, p.Product.title(), p.Ignored.Fix)
	}
	return fmt.Sprintf("%s, so %s from PATH runs instead; %s", p.Ignored.Detail, cmp.Or(runs.title(), "the tool"), p.Ignored.Fix)
}

// A Request holds the fields tool and version of a Unit, which may be empty.
type Request struct{ Tool, Version string }

const toolVersionsFile = ".tool-versions"

var exactVersion = regexp.MustCompile(`^v?([0-9]+\.[0-9]+\.[0-9]+(?:-[0-9A-Za-z.]+)?)$`)

// Requested returns the tool that the root module in dir asks for: by the Unit's fields, the run's options or a version file.
func (f *Finder) Requested(unit Request, tree fs.FS, dir string) (Pin, error) {
	product := ProductNamed(unit.Tool)
	if unit.Version != "" {
		return Pin{Product: product, Version: unit.Version, From: "spec.terraform.version"}, nil
	}
	if f.options.Tool != "" && (product == "" || product == productAt(f.options.Tool)) {
		return Pin{Product: productAt(f.options.Tool)}, nil
	}
	inputs := slices.DeleteFunc([]Pin{
		{Product: Terraform, Version: f.options.TerraformVersion, From: "the input terraform-version"},
		{Product: OpenTofu, Version: f.options.TofuVersion, From: "the input opentofu-version"},
	}, func(p Pin) bool { return p.Version == "" || (product != "" && p.Product != product) })
	if len(inputs) > 0 {
		return onlyPin(inputs)
	}
	return FindVersionFile(tree, dir, product)
}

// FindVersionFile searches dir and its parents, as version managers do. If product is set, pins of the other tool are skipped.
func FindVersionFile(tree fs.FS, dir string, product Product) (Pin, error) {
	for at := dir; fs.ValidPath(at); at = path.Join(at, "..") {
		for _, names := range [][]string{{".terraform-version", ".opentofu-version"}, {toolVersionsFile}} {
			pins, err := readPins(tree, at, names)
			if err != nil {
				return Pin{}, err
			}
			pins = slices.DeleteFunc(pins, func(p Pin) bool { return product != "" && p.Product != product })
			if len(pins) == 0 {
				continue
			}
			p, err := onlyPin(pins)
			if unusable, ok := errors.AsType[*driver.Error](err); ok && (at != dir || names[0] == toolVersionsFile) {
				// The pin is ambiguous or not exact. That is only a warning in a parent directory or in .tool-versions, because
				// such a file also serves other programs, and a version manager on PATH may be able to resolve it.
				if len(pins) == 1 {
					product = pins[0].Product
				}
				return Pin{Product: product, Ignored: unusable}, nil
			}
			return p, err
		}
	}
	return Pin{Product: product}, nil
}

// VersionFiles returns the names of the files that FindVersionFile looks for.
func VersionFiles() []string {
	return []string{".terraform-version", ".opentofu-version", toolVersionsFile}
}

// readPins reads the version files with the given names in dir.
func readPins(tree fs.FS, dir string, names []string) ([]Pin, error) {
	var pins []Pin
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
			p := Pin{Product: productAt(name), From: file}
			if len(lines) > 0 {
				p.Version = lines[0]
			}
			pins = append(pins, p)
			continue
		}
		for _, line := range lines {
			if words := strings.Fields(line); len(words) > 1 && ProductNamed(words[0]) != "" {
				pins = append(pins, Pin{Product: ProductNamed(words[0]), Version: words[1], From: file})
			}
		}
	}
	return pins, nil
}

// onlyPin returns the single pin. It fails if there are several, or if the version is not exact.
func onlyPin(pins []Pin) (Pin, error) {
	p := pins[0]
	if len(pins) > 1 {
		detail := fmt.Sprintf("both %s and %s are given", p.From, pins[1].From)
		if p.From == pins[1].From {
			detail = p.From + " lists both tools"
		}
		return Pin{}, &driver.Error{Op: "terraform", Detail: detail, Fix: "keep one of the two, or set spec.terraform.tool"}
	}
	m := exactVersion.FindStringSubmatch(p.Version)
	if m == nil {
		return Pin{}, &driver.Error{Op: string(p.Product),
			Detail: fmt.Sprintf("%s asks for %s %q, which is not an exact version", p.From, p.Product.title(), p.Version),
			Fix:    `write a version such as 1.11.4; ranges and "latest" would make runs differ`}
	}
	p.Version = m[1]
	return p, nil
}
