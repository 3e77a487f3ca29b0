package report

// checks shows the output of the plan check for each Unit.
func (p planPage) checks(results []UnitResult) section {
	var checked []UnitResult
	for _, u := range results {
		if u.CheckOutput != "" {
			checked = append(checked, u)
		}
	}
	s := section{name: "plan check", open: "\n#### Plan checks\n\n"}
	for _, u := range checked {
		verdict := "passed"
		if u.Blocked {
			verdict = "failed"
		}
		output := p.block(u.CheckOutput, "", max(1000, p.limit/5/len(checked)))
		s.parts = append(s.parts, part{folded(codeHTML(u.Unit)+": "+verdict, output), detailRank(u)})
	}
	return s
}
