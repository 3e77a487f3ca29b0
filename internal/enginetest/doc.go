// Package enginetest runs tables of rules against a repository and infrastructure in memory. It calls the command line in the test's
// process and starts neither Git nor a tool, except a shell for plan checks and Command Units. Use it from the directory "scenarios" of
// the package that decides the rule.
//
// A [Table] builds one situation, and each [Row] continues from its own copy. Every situation starts with a Project without leases and
// the empty environments dev and prod, which may be promoted from dev. Steps are separated by line breaks or "; ":
//
//	promote -e prod             any other step is a gitopsctr command that must succeed; no argument has a space
//	! COMMAND, exits N COMMAND  it must exit with 1, or with N
//	terminal y,n [!] COMMAND    run it in a terminal, where it must ask for exactly these answers, or for "none"
//	job INPUT=VALUE...          run the Action, and print its log and its page; failed-job must exit with 1
//	run-printed NAME [FLAG...]  run the last command of that name in the output
//	unchanged STEP              the step must move no branch and change no resource
//	stdout TEXT, stderr TEXT    assert a stream of the last command; prints TEXT accepts both, and omits TEXT neither
//	ran ENV/UNIT...             assert the Units that it deployed or destroyed, in order, or "none"
//	live ENV/UNIT RESOURCES     assert "none", or the release and the variables, as in "v2 input=v1"; drift sets them
//	break ENV/UNIT              make the Unit's runs fail, until mend; interrupt makes them cancel their job,
//	                            and undo makes them fail and restore the previous release
//	decay ENV/UNIT              make them fail for a fault that is older than the run; after crash, the first one causes it
//
//	unit ENV/NAME [PRODUCER]    add a Terraform Unit, whose variable input is the producer's release
//	stack ENV/NAME              add a Stack of the template service, with the Units api and web, which reads api
//	image ENV/NAME [CONSUMER]   add an OciImages Unit, and make its image the consumer's variable image;
//	                            it also copies the files of the directory "copied"
//	manifests ENV/NAME          add a Unit whose release is rendered to the desired branch, unless it is "invalid";
//	                            the release v1+claim+map has two objects, and the claim holds data
//	command ENV/NAME            add a Command Unit that does nothing; that of echo has its input VALUE as the output value
//	database ENV/NAME           in a row only, add a Command Unit whose outputs are those of outputs.json when it runs
//	environment NAME            add an environment without rules; gate ENV gives one a change gate, and pushes
//	release NAME VERSION        change the files of a Unit or Stack, in modules/NAME; the first version is v1
//	share NAME                  give those files the module "shared" and the link target "linked", which have releases too
//	zone ENV/NAME VALUE         write ENV.tfvars beside them, for a Unit that names it in varFiles
//	rename ENV/NAME NEW         rename a Unit or Stack with movedFrom
//	var FILE NAME YAML          set a Unit's variable: input, size, disk or image
//	set FILE A.B YAML           set a field; unset FILE A.B removes it
//	write FILE TEXT             \n is a line break; also replace FILE WORD NEW, copy FILE PATH and remove FILE...
//	cat FILE                    print a file, which a command may have written
//
//	services                    add the Stacks orders and billing to dev and to prod, which takes proven promotions
//	neighbours ENV              add net at z1, the Stacks orders and billing, whose Unit app reads it, and web, which reads orders
//	offer-size ENV/UNIT         add the output size; read-size ENV/STACK makes a Stack of neighbours read that of net
//	chain                       add a portable template, whose Units first, second and third pass on the parameter word as size,
//	                            and two Stacks in dev: alpha has all Units, and beta the first. Their files are in modules/link
//	chain-stack NAME            write such a Stack with all Units; chain-unit NAME adds a Unit to the template
//
//	commit [MESSAGE], push      push commits any edits first; tag NAME pushes, and tags HEAD
//	finish [MESSAGE]            commit, push, and return to main
//	deploy ENV [FLAG...]        push, and converge without a question
//	amend [WORD NEW], squash    replace the last commit, optionally with a changed message, or all commits, and force-push
//	checkout BRANCH [REVISION]  switch to a branch, which may be a state branch
//	branch BRANCH [REVISION]    move or delete a remote branch; drop REVISION removes a commit and its refs from the remote
//	check-proposal ENV          run check-candidate in a checkout of the candidate, and return to main
//	merge ENV                   fast-forward the desired branch to the candidate; accept ENV runs check-proposal first
//	merge-commit REVISION       push the worktree with the revision's last change, as a merge of that revision
//	mark NAME REVISION          remember a commit; at BRANCH REVISION asserts the head of a branch
//	show REVISION[:PATH]        print a commit message or a file; files REVISION and branches print names
//	same-file PATH REVISION     assert that the desired branch of dev has the file as the revision has it
//	forget-references           remove the reference records from that branch, as an earlier release wrote none
//
//	ship [FLAG...]              deploy dev, and run promote --converge for prod
//	roll-out [FLAG...]          promote to prod, and then converge it
//	plan-promotion [FLAG...]    plan a promotion to prod in plan.json; publish-plan [FLAG...] publishes it, and converges prod
//	deliver [FLAG...]           do both, and keep all output; in deliver-blocked, the converge must exit with 1
//
//	race BRANCH REVISION        reset a branch, and restore its head just before gitopsctr next pushes
//	lock ENV/UNIT               turn on leases, and leave one on a deployed Unit, until unlock
//	omit-driver KIND            as in the light build; remove-driver KIND has no driver at all, and reset-engine undoes both
//
// A FILE is a path, or "project", "template", "dev" or "dev/app" for a document. A REVISION is a branch with or without "gitopsctr/", a
// tag, a mark, "HEAD", or "candidate" for the last proposal, and may end in "~" for its parent. In a TEXT, all white space is equal and
// "…" matches anything; with "¶" for the start or the end of a line, it must match within one line. ${REVISION} is a commit ID,
// ${uid ENV/NAME} the UID of a desired Unit or Stack, ${dir} the worktree, and ${code} the last approval code.
package enginetest
