package pullrequests

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// An edit is one change of a pull request to a root, and to the readers that must follow it.
type edit struct {
	name string
	// topic is the part of the root that it changes. A pull request has at most one edit of each topic for a root.
	topic string
	// loses is set if the edit may destroy or replace resources, also in readers.
	loses bool
	apply func(p *project, r *root)
}

const changedType = "changed type"

var (
	anyRoot = []edit{
		{"comment", "text", false, addText("# A comment")},
		{"larger size", "size", false, setSize(2)},
		{"changed value", "label", true, func(_ *project, r *root) { r.outputs["label"] = `"other"` }},
		{"replacement", "server", true, replaceServer},
		{"removed resource", "spare", true, func(_ *project, r *root) { delete(r.resources, "spare") }},
	}
	anyRootMistakes = []edit{
		{"syntax error", "text", false, addText("locals { open = [ }")},
		{"missing variable", "text", false, addText(`variable "owner" {}`)},
		{"undeclared variable", "spare", false, func(_ *project, r *root) { r.resources["spare"] = "input = var.sise" }},
		{"unsupported argument", "spare", false, func(_ *project, r *root) { r.resources["spare"] = "inptu = var.size" }},
		{"wrong type", "size", false, setSize("large")},
		{"failed validation", "size", false, setSize(50)},
		{"sensitive output", "label", false, func(_ *project, r *root) { r.outputs["label"] += "\n  sensitive = true" }},
	}
	// The edits that leave a value unknown are the hard ones, so they are drawn more often.
	producerEdits = slices.Concat(anyRoot, []edit{
		{"replacement", "server", true, replaceServer},
		{"new constant output", "queue", false, addOutput(`"jobs"`)},
		{"new computed output", "queue", false, addOutput("terraform_data.queue.id")},
		{"new computed output", "queue", false, addOutput("terraform_data.queue.id")},
		{"new key", "zones", true, func(p *project, r *root) { r.zones["c"] = `"east"`; follow(p, r, "zone", "zones/c") }},
		{"computed key", "zones", true, func(_ *project, r *root) { r.resources["gateway"], r.zones["a"] = "", "terraform_data.gateway.id" }},
		{"renamed output, followed", "label", false, func(p *project, r *root) { renameLabel(p, r); follow(p, r, "label", "title") }},
		{"changed type, followed", "label", false, func(p *project, r *root) { nestLabel(p, r); follow(p, r, "label", "label/text") }},
	})
	producerMistakes = slices.Concat(anyRootMistakes, []edit{
		{"removed output", "label", false, func(_ *project, r *root) { delete(r.outputs, "label") }},
		{"renamed output", "label", false, renameLabel},
		{changedType, "label", true, nestLabel},
		{"removed key", "zones", false, func(_ *project, r *root) { delete(r.zones, "a") }},
		{"removed key behind a module", "zones", false, func(_ *project, r *root) { delete(r.zones, "b") }},
		{"moved key behind a module", "zones", false, func(_ *project, r *root) { delete(r.zones, "b"); r.zones["d"] = "terraform_data.server.id" }},
	})
	readerEdits = slices.Concat(anyRoot, []edit{
		// It is a mistake only if the server is replaced.
		{"protection", "protection", false, func(_ *project, r *root) { r.resources["server"] += "\n  lifecycle { prevent_destroy = true }" }},
		{"replacement in the shared module", "placement", true, editPlacement("[1,", "[2,")},
		{"count", "each", false, func(_ *project, r *root) { r.resources["each"] = "count = local." + r.subject + ` == "" ? 0 : 1` }},
		{"for_each", "each", false, func(_ *project, r *root) {
			r.resources["each"] = "for_each = toset([jsonencode(local." + r.subject + ")])"
		}},
	})
	readerMistakes = slices.Concat(anyRootMistakes, []edit{
		{"misspelt key in the shared module", "placement", false, editPlacement(`["b"]`, `["x"]`)},
		{"misspelt output", "reads", false, func(_ *project, r *root) { r.reads[r.subject] = "x" + r.reads[r.subject] }},
		{"misspelt key", "reads", false, func(_ *project, r *root) { r.reads["zone"] += "x" }},
	})
	// The edits of the Command and of the chart ignore their root.
	otherEdits = []edit{
		{"comment in the script", "job", false, func(p *project, _ *root) { p.job.text = "# A comment\n" }},
		{"new key of the chart", "site", false, func(p *project, _ *root) { p.site.text = "  zone: {{ .Values.zone | quote }}\n" }},
	}
	otherMistakes = []edit{
		{"misspelt key of the Command", "job", false, func(p *project, _ *root) { p.job.reads["zone"] += "x" }},
		{"misspelt key of the chart", "site", false, func(p *project, _ *root) { p.site.reads["zone"] += "x" }},
		{"unknown function in the chart", "site", false, func(p *project, _ *root) { p.site.text = "  zone: {{ .Values.zone | qoute }}\n" }},
	}
	// The edits of formats change nothing in a root that reads a state or a dependency block.
	formatEdits = []edit{
		{"other format", "format", true, func(_ *project, r *root) { r.formats[r.subject] = "g-{}" }},
		{"other format of the Command", "format", false, func(p *project, _ *root) { p.job.formats["label"] = "{} and {}" }},
	}
	formatMistakes = []edit{
		{"format without {}", "format", false, func(_ *project, r *root) { r.formats["id"] = "g" }},
		{"format of a mapping", "format", false, func(_ *project, r *root) { r.formats["zones"] = "g-{}" }},
	}
)

func addText(line string) func(*project, *root) {
	return func(_ *project, r *root) { r.text += line + "\n" }
}

func setSize(size any) func(*project, *root) {
	return func(_ *project, r *root) { r.size = size }
}

func editPlacement(old, replacement string) func(*project, *root) {
	return func(p *project, _ *root) { p.placement = strings.Replace(p.placement, old, replacement, 1) }
}

func replaceServer(p *project, r *root) {
	r.resources["server"] = strings.Replace(r.resources["server"], "1", "2", 1)
	if next := p.after(r); next != nil {
		next.subject = "id"
	}
}

// addOutput returns an edit that adds an output, which all readers use.
func addOutput(value string) func(*project, *root) {
	return func(p *project, r *root) {
		r.resources["queue"], r.outputs["queue"] = "", value
		follow(p, r, "queue", "queue")
		next := p.after(r)
		next.resources["client"], next.subject = "input = local.queue", "queue"
	}
}

func renameLabel(_ *project, r *root) {
	r.outputs["title"] = r.outputs["label"]
	delete(r.outputs, "label")
}

func nestLabel(_ *project, r *root) { r.outputs["label"] = "{ text = " + r.outputs["label"] + " }" }

// follow makes all readers of a root read an output under a name.
func follow(p *project, producer *root, name, output string) {
	for _, r := range p.readersOf(producer) {
		r.reads[name] = output
	}
}

// after returns the root that reads a root, or nil.
func (p *project) after(r *root) *root { return map[*root]*root{p.net: p.db, p.db: p.app}[r] }

// A request records what a pull request asks for.
type request struct {
	edits []string
	// loses is set if any edit may destroy or replace resources.
	loses bool
	// twoLevels is set if it edits net and a reader of db.
	twoLevels bool
	// changesType is set if it changes the type of an output without its readers.
	changesType bool
	// countsInDB is set if it gives db a count or a for_each over a value of net.
	countsInDB bool
}

// edit makes a pull request: one or two edits of a producer, up to two of the root that reads it, at most one of another reader, and
// at most one of a format. About half of the pull requests have a mistake.
func (p *project) edit(random *rand.Rand) (made request) {
	draw := func(r *root, count int, valid, mistakes []edit) {
		topics := map[string]bool{}
		for range count {
			choices := valid
			if random.IntN(5) == 0 {
				choices = mistakes
			}
			if e := choices[random.IntN(len(choices))]; !topics[e.topic] {
				topics[e.topic] = true
				e.apply(p, r)
				made.edits = append(made.edits, r.name+": "+e.name)
				made.loses = made.loses || e.loses
				made.changesType = made.changesType || e.name == changedType
				made.countsInDB = made.countsInDB || (r.name == "db" && e.topic == "each")
			}
		}
	}
	producer := p.roots()[random.IntN(2)]
	draw(producer, 1+random.IntN(2), producerEdits, producerMistakes)
	draw(p.after(producer), random.IntN(3), readerEdits, readerMistakes)
	before := len(made.edits)
	draw(p.db, random.IntN(2), otherEdits, otherMistakes)
	made.twoLevels = producer == p.net && len(made.edits) > before
	draw(p.after(producer), random.IntN(2), formatEdits, formatMistakes)
	return made
}
