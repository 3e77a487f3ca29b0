package observed

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An ArtifactFile is one artifact document of the observed ref.
type ArtifactFile struct {
	*resource.Artifact
	// Name is PRODUCER/NAME.
	Name, Producer, Path string
	// Authentication is the observation of the Receipt that describes the artifact: CURRENT or STALE. It is UNKNOWN if the
	// producer's Receipt or artifacts are invalid, and otherwise ORPHAN.
	Authentication Observation
}

// Artifacts reads all artifacts. Each has the observation of the Receipt that describes it.
func (v *Scan) Artifacts() ([]ArtifactFile, []ScanError) {
	var errs []ScanError
	observations := map[string]Observation{} // by path
	broken := map[string]bool{}              // the producers whose Receipt or artifacts are invalid
	for _, name := range v.ReceiptNames() {
		observation, err := v.Observation(name)
		if err != nil || observation == Unknown {
			broken[name] = true // reported with the Receipts
			continue
		}
		receipt, err := v.Receipt(name)
		if err != nil || observation == Orphan {
			continue
		}
		if err := ArtifactsOf(v.State).authenticate(v.units[name], receipt, observation); err != nil {
			broken[name] = true
			errs = append(errs, ScanError{ArtifactFamily, name, err})
			continue
		}
		for _, d := range receipt.Artifacts {
			observations[d.Path] = observation
		}
	}
	files, readErrors := v.artifactFiles()
	for i := range files {
		f := &files[i]
		f.Authentication = Orphan
		if o, ok := observations[f.Path]; ok {
			f.Authentication = o
		} else if broken[f.Producer] {
			f.Authentication = Unknown
		}
	}
	return files, append(errs, readErrors...)
}

// artifactFiles decodes the artifact documents, and returns the errors of the unreadable ones.
func (v *Scan) artifactFiles() ([]ArtifactFile, []ScanError) {
	var out []ArtifactFile
	before := len(v.errs)
	seen := map[string]string{}
	v.eachFile(ArtifactFamily, v.Observed, resource.ArtifactsPath, func(name, path, _ string) {
		producer := ""
		local := resource.LocalName(name)
		if i := strings.LastIndexByte(name, '/'); i >= 0 {
			producer = name[:i]
		}
		data, err := v.Observed.Tree.ReadFile(path)
		var artifact *resource.Artifact
		if err == nil {
			artifact, err = resource.DecodeArtifact(path, data)
		}
		switch {
		case err != nil:
		case producer == "":
			err = &document.Error{File: path, Message: "lies in no producer's directory", Fix: "remove it from the ref"}
		case seen[name] != "":
			err = &resource.DuplicateRepresentationError{Paths: []string{seen[name], path}}
		default:
			err = resource.CheckPath(path, local, artifact.Name)
		}
		if err != nil {
			v.addError(ArtifactFamily, name, v.Observed, err)
			return
		}
		seen[name] = path
		out = append(out, ArtifactFile{Artifact: artifact, Name: name, Producer: producer, Path: path})
	})
	// eachFile and addError have appended to the Scan's own errors. Take these out again, because the caller reports them.
	errs := v.errs[before:]
	v.errs = v.errs[:before:before]
	return out, errs
}

// Described validates and returns the artifacts of one current Receipt, sorted by name.
func (v *Scan) Described(name string) ([]ArtifactFile, error) {
	receipt, err := v.Receipt(name)
	if err != nil {
		return nil, err
	}
	u := v.units[name]
	if receipt == nil || u == nil || receipt.UnitBlob != u.Blob {
		return nil, fmt.Errorf("the Receipt of %s is not current, so its artifacts are not those of the desired Unit; converge it first", name)
	}
	if err := ArtifactsOf(v.State).authenticate(u, receipt, Current); err != nil {
		return nil, err
	}
	out := make([]ArtifactFile, 0, len(receipt.Artifacts))
	for _, d := range receipt.Artifacts {
		artifact, err := ArtifactsOf(v.State).read(u, d)
		if err != nil {
			return nil, err
		}
		out = append(out, ArtifactFile{artifact, name + "/" + d.Name, name, d.Path, Current})
	}
	return out, nil
}
