// Package enginetest runs tables of refusals against a repository and infrastructure in memory. It calls the command line in the test's
// process and starts neither Git nor a tool, so a row is much cheaper than a script. Use it from an external test package.
//
// A [Table] builds one situation, and each [Row] continues from its own copy. Every situation starts with a Project without leases and
// two empty environments: dev, and prod, which may be promoted from dev.
//
// # Steps
//
// Steps are separated by line breaks or "; ". A step that is not listed here is a gitopsctr command, such as "promote -e prod". It must
// succeed, or fail if it begins with "!". Its arguments cannot contain spaces.
//
// These steps edit the worktree. A FILE is a path or the short name of a document: "project", "template", "dev" or "dev/app".
//
//	unit ENV/NAME [PRODUCER]   add a Terraform Unit, whose variable input is the producer's release
//	stack ENV/NAME             add a Stack of the template service, with the Units api and web, which reads api
//	image ENV/NAME [CONSUMER]  add an OciImages Unit, and make its image the consumer's variable image
//	manifests ENV/NAME         add a Unit whose release is rendered to the desired branch, unless it is "invalid"
//	release NAME VERSION       change the files of a Unit or Stack, in modules/NAME; the first version is v1
//	rename ENV/NAME NEW        rename a Unit or Stack with movedFrom
//	var FILE NAME YAML         set a Unit's variable: input, size, disk or image
//	set FILE A.B.C YAML        set a field
//	unset FILE A.B.C           remove a field
//	write FILE TEXT            write a file; \n is a line break
//	replace FILE OLD NEW       replace a word, which must occur
//	copy FILE PATH             copy a file
//	remove FILE...             remove files or directories
//
// These steps use Git. A REVISION is a branch, a tag, a mark, "HEAD", or "candidate" for the last proposal, and may end in "~" for its
// parent. The prefix "gitopsctr/" of a branch is optional.
//
//	commit [MESSAGE]           commit the worktree
//	push                       commit any edits, and force-push the current branch
//	amend [OLD NEW]            replace the last commit, optionally with a word of its message changed, and force-push it
//	squash                     replace the history with one commit, and force-push it
//	drop REVISION              remove a commit from the remote, with the refs that point to it
//	deploy ENV [FLAG...]       push, and converge without a question
//	checkout BRANCH [REVISION] switch to a branch, which may be a state branch, at its head or at the revision
//	branch BRANCH [REVISION]   move a remote branch, or delete it
//	tag NAME                   push, and tag HEAD
//	mark NAME REVISION         remember a commit
//	merge ENV                  fast-forward the desired branch to the candidate
//	merge-commit REVISION      push the worktree with the revision's last change, as a merge of that revision
//	show REVISION              print a commit message, for the step prints
//	at BRANCH REVISION         assert the head of a branch
//
// These steps stand for other runs.
//
//	race BRANCH REVISION       reset a branch to the revision, and restore its head just before gitopsctr next pushes
//	lock ENV/UNIT              turn on leases, and leave one on a deployed Unit
//	unlock ENV/UNIT            release it, as an operator would
//
// These steps set [World.Configure].
//
//	omit-driver KIND           leave out a driver, as the light build does
//	remove-driver KIND         have no driver for the kind at all
//	reset-engine               use the ordinary engine again
//
// These steps concern the infrastructure and the last command.
//
//	break ENV/UNIT             make the Unit's runs fail
//	mend ENV/UNIT              let them succeed again
//	drift ENV/UNIT RESOURCES   replace the live resources
//	live ENV/UNIT RESOURCES    assert them: "none", or the release and then the variables, as in "v2 input=v1"
//	prints TEXT                assert that the last command printed the text; "…" matches anything
//	omits TEXT                 assert that it did not
//
// In steps and messages, ${REVISION} is a commit ID, ${uid ENV/NAME} the UID of a desired Unit or Stack, ${dir} the worktree, and
// ${code} the approval code that was printed last.
//
// Plan checks and Command Units do start a shell.
package enginetest
