package report

// Begun returns the index line and the notice that mark a plan as outdated. Both stay true if the new run never reports.
func Begun(environment, commit string, o CommentOptions) (line, notice string) {
	site := newSite(o.ServerURL, o.Repository)
	of := link(codeSpan(Abbreviate(commit)), site.commit(commit))
	line = "⏳ **" + codeSpan(shorten(environment, 100)) + "**: " + link("a run", o.FullText) + " started planning " + of
	notice = "> [!IMPORTANT]\n> **Outdated.** " + link("A run",
		o.FullText) + " started planning " + of + " and has not reported yet. The plan below is from an earlier run.\n"
	return line, notice
}
