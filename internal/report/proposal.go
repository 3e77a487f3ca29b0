package report

// A Proposal is what a person needs to know to review a candidate: what it is made of, what it changes, what comes next.
type Proposal struct {
	// Lead is the first paragraph; plain text.
	Lead string
	// Facts are the revisions that the candidate was made from, in order.
	Facts []Fact
	Units []ProposedUnit
	// Warned are things that a reviewer has to know before all, below the sentence Warning; none: there is no warning.
	Warning string
	Warned  []string
	// Next says what a merge brings about; plain text.
	Next string
}

// A Fact is a name and a value, for example a revision.
type Fact struct{ Name, Value string }

// A ProposedUnit is a Unit whose desired document a candidate changes, or one that waits.
type ProposedUnit struct {
	Unit string
	// Change is what happens to the document: "added", "changed", "removed", "marked for deletion", "waits".
	Change string
	Reason string
	// Diff compares the accepted document with the proposed one; "" when there is none.
	Diff string
	// Level tells when the Unit gets its document, in a change that is approved as a whole: with the merge (1) or after it; 0 in any other.
	Level int
}

// A PromotionRecord is what a job summary says of a promotion (chapter F, 8.4).
type PromotionRecord struct {
	From, To                                     string
	SourceDesired, SourceObserved, Specification string
	CandidateRef, CandidateRevision              string // "" without a gate
	PublishedRef, PublishedRevision              string
	// Images are the immutable image references among the source's Units, sorted.
	Images []string
}
