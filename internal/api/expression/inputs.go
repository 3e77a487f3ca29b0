package expression

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// Fingerprints records which version of each referenced document was read, such as the blob ID of a Receipt. Entries are in the order
// of first use.
type Fingerprints struct {
	fields []document.Field
	places map[string]int // key → index in fields
}

// Len returns the number of entries.
func (f *Fingerprints) Len() int { return len(f.fields) }

func (f *Fingerprints) set(key string, value *document.Node) {
	if i, known := f.places[key]; known {
		f.fields[i].Value = value
		return
	}
	if f.places == nil {
		f.places = map[string]int{}
	}
	f.places[key] = len(f.fields)
	f.fields = append(f.fields, document.NewField(key, value))
}

func (f *Fingerprints) merge(other Fingerprints) {
	for _, field := range other.fields {
		f.set(field.Key, field.Value)
	}
}

func (f *Fingerprints) node() *document.Node {
	if len(f.fields) == 0 {
		return document.NewNull()
	}
	return document.NewMap(f.fields...)
}

// Inputs are the fingerprints of all evidence that a Unit read (docs/spec/units.md).
type Inputs struct {
	Promotions, Receipts, Artifacts, ImportedArtifacts, ImportedEvidence Fingerprints
	// Images has the uri of each image whose digest or tag was read or whose uri was formatted, by the JSON Pointer of the field that took it.
	Images Fingerprints
	// Formats has the digest of each format, by the JSON Pointer of its field. It tells an edit of a format from a new value of a producer.
	Formats Fingerprints
}

// Merge adds the entries of other; an equal key keeps its place and takes the later value.
func (i *Inputs) Merge(other Inputs) {
	i.Promotions.merge(other.Promotions)
	i.Receipts.merge(other.Receipts)
	i.Artifacts.merge(other.Artifacts)
	i.ImportedArtifacts.merge(other.ImportedArtifacts)
	i.ImportedEvidence.merge(other.ImportedEvidence)
	i.Images.merge(other.Images)
	i.Formats.merge(other.Formats)
}

// Node returns spec.resolvedInputs: null without fingerprints, else an object with all five keys, null where empty. The added keys
// images and formats are omitted if they are empty.
func (i *Inputs) Node() *document.Node {
	if i.Promotions.Len()+i.Receipts.Len()+i.Artifacts.Len()+i.ImportedArtifacts.Len()+i.ImportedEvidence.Len()+i.Formats.Len() == 0 {
		return document.NewNull()
	}
	n := document.NewMap(
		document.NewField("promotions", i.Promotions.node()),
		document.NewField("receipts", i.Receipts.node()),
		document.NewField("artifacts", i.Artifacts.node()),
		document.NewField("importedArtifacts", i.ImportedArtifacts.node()),
		document.NewField("importedArtifactEvidence", i.ImportedEvidence.node()),
	)
	if i.Images.Len() > 0 {
		n.Add(document.NewField("images", i.Images.node()))
	}
	if i.Formats.Len() > 0 {
		n.Add(document.NewField("formats", i.Formats.node()))
	}
	return n
}
