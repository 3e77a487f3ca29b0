package releases

import (
	"encoding/json"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// derive adds the origins of the stored hashes that can cover a commit ID (docs/spec/documents.md, section 8). It computes them as
// the current program does, so it cannot mask a hash that a release computed in another way.
//
// Approval codes have no origin: they cover a plan, which no recording has. Their scenarios are replayed for every release.
func (h history) derive() {
	sources := h.sourceCommits()
	for _, id := range h.added {
		c := h.commits[id]
		h.deriveCommitID(id, c)
		for _, file := range c.changed {
			h.deriveFromFile(file, h.blobs[c.files[file].id], sources)
		}
	}
	for ref, head := range h.refs {
		branch := strings.TrimPrefix(ref, "refs/heads/")
		if h.refs["refs/heads/"+pins.LockRef(branch)] != "" {
			h.deriveFences(branch, head)
		}
		if strings.HasPrefix(branch, "gitopsctr/candidates/") {
			h.deriveCandidateID(path.Base(path.Dir(branch)), h.commits[head], sources)
		}
	}
}

// deriveCommitID adds the origin of a commit's ID.
//
// Units run in parallel, so timing decides the order of a run's commits, and which of them a Receipt names. A commit of gitopsctr is
// therefore identified without its position: on an observed branch by its tree, and elsewhere by its message, which names the
// operation and its source.
func (h history) deriveCommitID(id string, c commit) {
	h.origins.add(id[:shortestHash], "abbreviation of "+id)
	switch {
	case c.isSource():
		h.origins.add(id, "source commit "+c.tree+" "+strings.Join(c.parents, " ")+" "+c.message)
	case c.isObserved():
		h.origins.add(id, "observed commit "+c.tree)
	default:
		message, ledger := c.splitMessage()
		h.origins.add(id, "commit "+message, ledger...)
	}
}

// isSource reports whether a script made the commit, and not gitopsctr.
func (c commit) isSource() bool { return !strings.HasPrefix(c.author, "gitopsctr ") }

func (c commit) isObserved() bool { return strings.HasPrefix(c.ref, "refs/heads/gitopsctr/observed/") }

// splitMessage separates the ledger of a lock, whose lines are sorted by commit IDs, from the rest of the message.
func (c commit) splitMessage() (rest string, ledger []string) {
	for line := range strings.Lines(c.message) {
		if strings.HasPrefix(line, "retains ") {
			ledger = append(ledger, line)
		} else {
			rest += line
		}
	}
	return rest, ledger
}

// sourceCommits returns the commits that the scripts made.
func (h history) sourceCommits() (ids []string) {
	for id, c := range h.commits {
		if c.isSource() {
			ids = append(ids, id)
		}
	}
	return ids
}

func (h history) deriveFromFile(file, content string, sources []string) {
	if file == "hold.json" {
		h.deriveHoldIDs(content)
		return
	}
	directory, _, _ := strings.Cut(file, "/")
	isResource := directory == "units" || directory == "stacks" || directory == "stack-templates"
	isDesired := isResource && strings.Contains(content, "uid") // Receipts have the same paths
	if !isDesired && !strings.HasPrefix(file, ".gitopsctr/projection-contexts/") {
		return
	}
	doc, err := document.DecodeLenient(file, []byte(content))
	if err != nil {
		return
	}
	switch kind := doc.Get("kind").Str(); kind {
	case "ProjectionContext":
		h.addDigest(resource.ProjectionContextDigest(doc), doc.Without("digest"))
	case "Stack", "StackTemplate":
		h.deriveFromRoot(kind, doc, sources)
	default:
		h.deriveFromUnit(kind, doc, sources)
	}
}

func (h history) addDigest(digest string, input *document.Node) {
	h.origins.add(digest, string(document.CanonicalJSON(input)))
}

func (h history) deriveFromRoot(kind string, doc *document.Node, sources []string) {
	name := doc.Path("metadata", "name").Str()
	for _, source := range sources {
		h.origins.add(resource.RootUID(kind, name, source, nil), kind+" "+name+" "+source)
	}
	if projection := doc.Path("spec", "structuralProjection"); !projection.IsNull() {
		identity := projection.Get("identity").Without("projectionDigest")
		h.addDigest(resource.StructuralProjectionDigest(projection), projection.With("identity", identity))
	}
	if projection := doc.Path("spec", "activeProjection"); !projection.IsNull() {
		h.addDigest(resource.ActiveProjectionDigest(projection), projection.Without("projectionDigest"))
	}
}

func (h history) deriveFromUnit(kind string, doc *document.Node, sources []string) {
	name := doc.Path("metadata", "name").Str()
	unit := &resource.Unit{Kind: kind, Metadata: resource.Metadata{Name: name}, Spec: doc.Get("spec")}
	h.deriveDeletionDigest(doc)
	values := unit.Spec.Without("source")
	h.addDigest(document.Digest(values), values) // specDigest in the Unit's references
	if owners := doc.Path("metadata", "ownerReferences").Items(); len(owners) > 0 {
		stack, stackUID := owners[0].Get("name").Str(), owners[0].Get("uid").Str()
		h.origins.add(resource.OwnedUID(name, stack, stackUID), name+" of "+stack+" "+stackUID)
		h.addDigest(unit.BindingDigest(), doc.Without("metadata").With("name", document.NewString(name)))
		return
	}
	for _, source := range sources {
		provenance := resource.UnitProvenance{Kind: kind, Name: name, Source: unit.Source(), SourceRevision: source}
		h.origins.add(provenance.UID(), kind+" "+name+" "+source+" "+string(document.CanonicalJSON(provenance.Source.Node())))
	}
}

// deriveDeletionDigest adds the digest in the deletion mark of a Unit.
func (h history) deriveDeletionDigest(doc *document.Node) {
	metadata := doc.Get("metadata")
	if !metadata.Has("deletion") {
		return
	}
	if unit, err := resource.UnitFromNode("", doc); err == nil {
		h.addDigest(resource.ContentDigest(unit.Node()), doc.With("metadata", metadata.Without("deletion")))
	}
}

func (h history) deriveHoldIDs(content string) {
	var record struct{ Holds []holds.Hold }
	if json.Unmarshal([]byte(content), &record) != nil {
		return
	}
	for _, hold := range record.Holds {
		h.origins.add(hold.ID(), strings.Join([]string{"hold", hold.From, hold.Target, hold.Tree, hold.Reason, hold.By}, " "))
	}
}

// deriveFences adds the hashes with which the lock of a branch can name one of its commits.
func (h history) deriveFences(branch, head string) {
	const digits = 32
	for id := head; id != ""; id = h.commits[id].firstParent() {
		fenced := branch + "\x00" + id
		h.origins.add(document.SHA256Hex([]byte(fenced))[:digits], fenced)
	}
}

// deriveCandidateID adds the ID that a candidate has for each operation that may have proposed it.
func (h history) deriveCandidateID(environment string, candidate commit, sources []string) {
	identity := resource.CandidateIdentity{
		Environment: environment, TargetRef: "gitopsctr/desired/" + environment, TargetRevision: candidate.firstParent(),
	}
	for file, entry := range candidate.files {
		if !references.IsPath(file) {
			identity.Files = append(identity.Files, resource.InputFile{Path: file, SHA256: document.SHA256Hex([]byte(h.blobs[entry.id]))})
		}
	}
	add := func(operation string, context *document.Node) {
		identity.Operation, identity.Context = operation, context
		h.origins.add(identity.ID(), operation+" "+candidate.tree+" "+identity.TargetRevision+" "+string(document.CanonicalJSON(context)))
	}

	add("rollback", rollbackContext(environment, candidate.message))
	const promotionFile = "promotion.yaml"
	if promotion, err := resource.DecodePromotion(promotionFile, []byte(h.blobs[candidate.files[promotionFile].id])); err == nil {
		add("promotion", promotion.CandidateContext())
	}
	for _, source := range sources {
		add("apply", document.NewMap(
			document.NewField("partition", document.NewNull()),
			document.NewField("sourceRevision", document.NewString(source))))
	}
}

// rollbackContext returns the provenance of a rollback of some Units, from the trailers of its commit message.
func rollbackContext(environment, message string) *document.Node {
	trailers := map[string]string{}
	for _, line := range lines(message) {
		name, value, _ := strings.Cut(line, ": ")
		trailers[name] = value
	}
	return document.NewMap(
		document.NewField("environment", document.NewString(environment)),
		document.NewField("reason", document.NewString(trailers["Reason"])),
		document.NewField("fromDesiredRevision", document.NewString(trailers["From-Desired-Revision"])),
		document.NewField("targetDesiredRevision", document.NewString(trailers["Target-Desired-Revision"])),
		document.NewField("targetObservedRevision", document.NewString(trailers["Target-Observed-Revision"])),
		document.NewField("requestedUnits", document.NewStrings(strings.Split(trailers["Requested-Units"], ", "))),
		document.NewField("materializedUnits", document.NewStrings(strings.Split(trailers["Materialized-Units"], ", "))))
}
