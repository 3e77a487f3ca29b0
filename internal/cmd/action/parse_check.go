package action

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// check applies the rules of one operation (chapter F, 8.2, 7).
func (p *parser) check(op Operation) {
	if !slices.Contains(params.Operations, op) {
		p.fail("operation", fmt.Sprintf("is %q, which is not an operation", string(op)), "use "+oneOf(params.Operations))
		return
	}
	required := map[Operation][]string{
		Reconcile: {"unit"}, Promote: {"from-environment", "to-environment"},
		Comment: {"plan-json"}, Delete: {"name", "uid"},
	}[op]
	if !slices.Contains([]Operation{Promote, CheckCandidate, Status, Get, Validate}, op) {
		required = append([]string{"environment"}, required...)
	}
	for _, name := range required {
		if p.get(name) == "" && (name != "unit" || p.get("units") == "") {
			p.fail(name, fmt.Sprintf("is required by the operation %s", op), "set it")
		}
	}
	switch op {
	case CheckCandidate:
		if p.event.Candidate.Head == "" || p.event.Candidate.Base == "" {
			p.fail("operation", "is check-candidate, and the event "+p.event.Name+" is about neither a pull request nor a merge group", "start it on pull_request and merge_group")
		}
	case Prepare:
		for _, name := range []string{"source-revision", "require-source-ref"} {
			if p.get(name) != "" {
				p.fail(name, "cannot be used with the operation prepare", "remove it")
			}
		}
	case Rollback: // without a revision the engine names those that there are
		if p.get("rollback-revision") != "" && p.get("reason") == "" {
			p.fail("reason", "is required by the operation rollback", "set it")
		}
	case Delete:
		if p.boolean("cancel") && (p.boolean("keep-resources") || p.boolean("torn-down-by-hand")) {
			p.fail("cancel", "cannot be used together with keep-resources or torn-down-by-hand", "remove one of them")
		}
		if p.boolean("keep-resources") && p.boolean("torn-down-by-hand") {
			p.fail("keep-resources", "cannot be used together with torn-down-by-hand", "remove one of them")
		}
	case Recover:
		for _, name := range []string{"confirm-stopped", "confirm-dealt-with"} {
			if p.boolean(name) && p.get("unit") == "" && p.get("units") == "" {
				p.fail(name, "is about certain Units", "name them with unit or units")
			}
		}
	case Reconcile:
		if named := p.names("units", p.get("units")); len(named) > 1 || len(named) == 1 && p.get("unit") != "" &&
			p.get("unit") != named[0] {
			p.fail("units", "names more than one Unit, and reconcile runs one", "use converge for several")
		}
	case Converge:
		if p.get("partition") != "" && (p.get("unit") != "" || p.get("units") != "") {
			p.fail("partition", "cannot be used together with unit", "select by one of them")
		}
	}
	p.checkDocuments(op)
}

// checkDocuments checks from where an operation takes documents.
func (p *parser) checkDocuments(op Operation) {
	files, authored := len(lines(p.get("files"))) > 0, p.get("authored")
	switch {
	case (op == Apply || op == Promote) && !files && authored != "true":
		p.fail("files", fmt.Sprintf("is required by the operation %s", op),
			`set it, or set authored to "true" for the environment's own documents`)
	case files && authored == "true":
		p.fail("authored", "cannot be used together with files", "name the documents by one of them")
	case op == Plan && authored == "false" && !files:
		p.fail("authored", `is "false", and a plan without documents has nothing to show`, "remove it, or set files")
	case op == Converge && authored == "false" && !files:
		if p.get("source-revision") != "" {
			p.fail("source-revision", `selects nothing, as authored is "false"`, "remove one of them")
		}
	}
	if op == Converge && p.get("partition") != "" && !files && authored == "" {
		p.fail("authored", "has to be set, as partition is, and files is not",
			`use "true" when the environment's own documents are the whole partition, "false" to run what is desired of it`)
	}
	if op == Promote && p.get("source-revision") != "" && p.get("source-desired-revision") != "" {
		p.fail("source-revision", "is the same as source-desired-revision in a promotion", "set one of them")
	}
}

func (p *parser) refuse(name string, operations []Operation) {
	in, _ := params.OfName(name)
	fix := "remove it"
	switch {
	case name == "environment" && slices.Contains(operations, Promote):
		fix = "promote takes from-environment and to-environment"
	case name == "require-source-ref":
		fix = "this version does not look at it; let the job's if: decide on github.ref"
	case len(in.Users) > 0:
		fix = "it is for " + oneOf(in.Users)
	}
	p.fail(name, fmt.Sprintf("cannot be used with the operation %s", operations[0]), fix)
}
