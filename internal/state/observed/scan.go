package observed

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
)

// A Family is a type of document that get can list.
type Family string

// The families of an environment's planes.
const (
	UnitFamily          Family = "unit"
	StackFamily         Family = "stack"
	StackTemplateFamily Family = "stacktemplate"
	PromotionFamily     Family = "promotion"
	ReceiptFamily       Family = "receipt"
	ArtifactFamily      Family = "artifact"
)

// A Scan lists the readable and the unreadable documents of an environment. Unlike Load, it continues after an invalid one.
type Scan struct {
	*State
	// Stacks and Templates are the desired roots by name.
	Stacks, Templates map[string]*Root
	// Promotion is the recorded promotion, nil without.
	Promotion *PromotionFile

	known      map[string]*Root // roots that were read before, by path and blob id
	errs       []ScanError
	unreadable map[string]bool // desired Units
	byUID      map[string][]*Unit
}

// A ScanError is the error of one document or relation in a Scan.
type ScanError struct {
	// Family and Name identify the document. Name is empty if the error concerns several.
	Family Family
	Name   string
	Err    error
}

// A Root is a desired Stack or StackTemplate and the file that holds it.
type Root struct {
	resource.Root
	Name, Path string
	// Blob is the file's Git blob id.
	Blob string
}

// A PromotionFile is the Promotion of a desired ref and the file that holds it.
type PromotionFile struct {
	*resource.Promotion
	Path string
}

// NewScan reads two branches. Pass the empty tree for one that is not needed.
func NewScan(desired, observed Plane) *Scan {
	v := &Scan{
		State:  newState(desired, observed, nil),
		Stacks: map[string]*Root{}, Templates: map[string]*Root{}, unreadable: map[string]bool{}, byUID: map[string][]*Unit{},
	}
	v.id = nil // a Scan omits invalid Units, so Next must not continue from it
	v.checkUnits()
	if err := v.loadControl(); err != nil {
		v.Blocks = records.TransitionBlocks{}
		v.addError("", "", desired, err)
	}
	v.checkRoots(StackFamily, resource.StacksPath, v.Stacks)
	v.checkRoots(StackTemplateFamily, resource.StackTemplatesPath, v.Templates)
	v.checkPromotion()
	v.eachFile(ReceiptFamily, observed, resource.UnitsPath, func(string, string, string) {}) // only checks names and modes
	return v
}

// Errors returns the errors of unreadable documents.
func (v *Scan) Errors() []ScanError { return v.errs }

func (v *Scan) addError(family Family, name string, plane Plane, err error) {
	v.errs = append(v.errs, ScanError{family, name, fmt.Errorf("read %s: %w", plane.Ref, err)})
}

// eachFile visits the documents of a collection and reports files with invalid names or modes.
func (v *Scan) eachFile(family Family, plane Plane, collection string, visit func(name, path, blob string)) {
	for _, f := range plane.Tree.Files(collection) {
		name, ok := resource.QualifiedNameOf(f.Path, collection)
		switch {
		case name == "":
		case !ok:
			v.addError(family, name, plane, &document.Error{File: f.Path, Message: fmt.Sprintf("%q is not a qualified name", name),
				Fix: "rename or remove the file"})
		case !f.Mode.IsRegular():
			v.addError(family, name, plane, &document.Error{File: f.Path, Message: "is not a regular file", Fix: "remove it from the ref"})
		default:
			visit(name, f.Path, f.Blob)
		}
	}
}

// checkUnits decodes the desired Units, and records an error for each unreadable one.
func (v *Scan) checkUnits() {
	var units []*Unit
	v.eachFile(UnitFamily, v.Desired, resource.UnitsPath, func(name, path, blob string) {
		if other := v.units[name]; other != nil {
			v.unreadable[name] = true
			v.addError(UnitFamily, name, v.Desired, &resource.DuplicateRepresentationError{Paths: []string{other.Path, path}})
			return
		}
		u := &Unit{Name: name, Path: path, Blob: blob}
		v.units[name] = u
		units = append(units, u)
	})
	errs := make([]error, len(units))
	parallel.Each(len(units), func(i int) { errs[i] = units[i].load(v.Desired.Tree, nil) })
	for i, u := range units {
		if errs[i] != nil {
			v.unreadable[u.Name] = true
			v.addError(UnitFamily, u.Name, v.Desired, errs[i])
		}
		if v.unreadable[u.Name] {
			delete(v.units, u.Name)
			continue
		}
		v.byUID[u.Metadata.UID] = append(v.byUID[u.Metadata.UID], u)
	}
}

// checkRoots decodes the Stacks or StackTemplates of a collection into found, and records an error for each unreadable one.
func (v *Scan) checkRoots(family Family, collection string, found map[string]*Root) {
	var roots []*Root
	v.eachFile(family, v.Desired, collection, func(name, path, blob string) {
		roots = append(roots, &Root{Name: name, Path: path, Blob: blob})
	})
	errs := make([]error, len(roots))
	parallel.Each(len(roots), func(i int) {
		if known := v.known[roots[i].Path+" "+roots[i].Blob]; known != nil {
			roots[i] = known
		} else {
			errs[i] = roots[i].read(family, v.Desired.Tree)
		}
	})
	twice := map[string]bool{}
	for i, root := range roots {
		if other := found[root.Name]; other != nil {
			twice[root.Name] = true
			errs[i] = &resource.DuplicateRepresentationError{Paths: []string{other.Path, root.Path}}
		}
		if errs[i] != nil {
			v.addError(family, root.Name, v.Desired, errs[i])
			continue
		}
		found[root.Name] = root
	}
	for name := range twice {
		delete(found, name)
	}
}

// read decodes the file at r.Path.
func (r *Root) read(family Family, tree Tree) error {
	data, err := tree.ReadFile(r.Path)
	if err != nil {
		return err
	}
	kind := "StackTemplate"
	if family == StackFamily {
		kind = "Stack"
	}
	root, err := resource.DecodeRoot(kind, r.Path, data)
	if err != nil {
		return err
	}
	r.Root = *root
	return resource.CheckPath(r.Path, r.Name, r.Metadata.Name)
}

// checkPromotion reads the Promotion document, if there is one, or records its error.
func (v *Scan) checkPromotion() {
	promotion, err := readPromotion(v.Desired.Tree)
	if err != nil {
		v.addError(PromotionFamily, "", v.Desired, err)
		return
	}
	v.Promotion = promotion
}

// readPromotion returns the Promotion document of a desired tree, or nil.
func readPromotion(tree Tree) (*PromotionFile, error) {
	exists := func(path string) bool {
		files := tree.Files(path)
		return len(files) == 1 && files[0].Path == path
	}
	path, err := resource.Representation(resource.PromotionStem, exists)
	if err != nil || path == "" {
		return nil, err
	}
	promotion, err := document.Read(tree, path, resource.DecodePromotion)
	if err != nil {
		return nil, err
	}
	return &PromotionFile{promotion, path}, nil
}
