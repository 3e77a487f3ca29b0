package enginetest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A shared root has three more inputs, and the simulator has a resource for each: the release of the module modules/shared, that of
// modules/linked through a link, and the variable zone in the var file of its environment. If that file sets backlog, it is a fourth.

const sharedRoot = `variable "zone" { default = null }
variable "backlog" { default = null }
module "shared" { source = "../shared" }
`

// sharedRootFile has that code, and marks such a root.
const sharedRootFile = "shared_root.tf"

func (w *World) share(name string) {
	file := path.Join("modules", name, sharedRootFile)
	if w.files[file] != "" { // another environment has the same files
		return
	}
	w.Write(file, sharedRoot)
	w.Write(path.Join("modules", name, "linked"), gittest.LinkTo+"../linked/"+release)
	w.addSource("shared", "main.tf", "locals {}\n")
	w.addSource("linked", "main.tf", "locals {}\n")
}

func (w *World) setZone(args string) {
	unit, zone := firstWord(args)
	w.Write(path.Join("modules", path.Base(unit), path.Dir(unit)+".tfvars"), fmt.Sprintf("zone = %q\n", zone))
}

var setting = regexp.MustCompile(`(zone|backlog) = "(.*)"`)

// sharedResources returns the further resources of a Unit with a shared root, and nil for any other.
func sharedResources(u driver.Unit) (resources, error) {
	read := func(file string) (string, error) {
		text, err := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), file))
		return string(text), err
	}
	if _, err := read(sharedRootFile); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	want := resources{}
	for address, file := range map[string]string{"shared": "../shared/" + release, "linked": "linked"} {
		text, err := read(file)
		if err != nil {
			return nil, err
		}
		want[address] = text
	}
	for _, file := range u.Spec.Path("terraform", "varFiles").Strs() {
		text, err := read(file)
		if err != nil {
			return nil, err
		}
		for _, match := range setting.FindAllStringSubmatch(text, -1) {
			want[match[1]] = match[2]
		}
	}
	return want, nil
}
