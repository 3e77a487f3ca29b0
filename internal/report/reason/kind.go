package reason

// A Kind is the type of a Reason. Its row in wordings shows which facts it has.
type Kind int

// The kinds.
const (
	// Opaque is text that is not ours, or that Parse does not know.
	Opaque Kind = iota

	// The status of a Unit.
	NotApplied
	UnreadableDocument
	NotMaterialized
	DeliveredExternally
	NeverDeployed
	Current
	ChangedSinceDeployment
	UnsuccessfulRun
	OutdatedInputs
	NeedsDocuments
	NotRunSince
	NotTested
	InsufficientEvidence

	// Changes of a document. Changes quotes all those of one Unit.
	Changes
	NewUnit
	Moved
	SpecChanged
	FilesChanged
	ExternalInputChanged
	ProviderChanged
	FingerprintChanged
	RevisionRefreshed
	DriverChanged
	NewResults
	NewArtifacts
	VersionChanged
	SamePromotedValues
	PromotedUnknown
	ContentChanged
	Edited
	EditedInTrial
	ReachedInTrial
	WouldBe
	WouldBeBecause
	WouldChange

	// Other reasons to run a driver.
	RepairsDrift
	Resumes
	Replaces
	PlanRequested
	RebuildRequested
	ReapplyRequested
	RewritesEvidence
	AppliesAgain
	AppliesPublished
	MayFollow
	OutputsWillChange
	RerunsAfter
	MayRerunAfter
	SkipsRollback
	InputsWillChange

	// Waits for other Units, and for a review.
	Unresolved
	MissingDependency
	ProducerFailed
	ProducerBlocked
	ProducerUnconfirmed
	ProducerLeased
	ProducerWaits
	ProducerRemoved
	ProducerHeld
	ChangeHeld
	FailedEarlier
	DependencyWaits
	AwaitsMerge
	NowWaits
	Unconfirmed
	ExceedsShownPlan
	RunEnded
	RunCancelled

	// The work of other runs, and results that stand.
	DeployedElsewhere
	ChangedElsewhere
	SupersededBeforeStart
	SupersededBeforeChange
	SupersededDuringRun
	ResultStands
	ResultWillBeCarried

	// Leases and unsaved state.
	Leased
	LeasedForOtherUnit
	LeasedByRunningProcess
	LeasedByRunningWorkflow
	LeasedByEndedProcess
	LeasedByEndedWorkflow
	LeasedByForbiddenWorkflow
	LeaseKept
	LeaseLeftBehind
	LeaseReleased
	ChangeLocked
	DependencyLocked
	UnsavedState

	// The remedies that follow those.
	StoreState
	ConfirmRecovery
	AwaitHolder
	MayBeRunning
	RecoverProcess
	RecoverWorkflow
	ReleaseLease

	// Holds.
	HeldBy

	// Deletions.
	Marked
	IsMarked
	DocumentRemoved
	UnitDeleted
	StackDeleted
	ResourcesKept
	MarkedUnneeded
	MarkedForTeardown
	MarkedForRecreation
	Recreated
	KindChanges
	RecreatedAsKind
	DeletionPending
	StillNeeded
	StillUsed
	DestroyFirst
	DestroyedInUse
	TeardownWaits
	TeardownAwaits
	TeardownFollows
	TeardownPreview
	RemovalPreview
	TeardownNotPlanned
	FallbackSource
	NextConvergeDestroys
	TeardownAwaitsMerge
	TeardownNeedsApproval
	DataNeedsApproval
	TeardownNeedsReview
	NoTeardown
	NeedsRemovalByHand
	DeletionCanceled
	RemovedByHand
	TornDownAlready
	Finalized
	Deleted

	// Plans. A Value names a value and quotes why it is unknown. A page lists those values itself.
	Value
	KnownAfterApply
	KnownAfterRecreation
	AbsentFromPlan
	ProducerPlanFailed
	ProducerWaitsToo
	AwaitsValues
	WithLastValues
	WithUnknownValues
	PlannedWithLastValues
	PlannedWithUnknownValues
	FailsWithLastValues
	FailsWithUnknownValues
	DocumentsOnly
	PublishedForDelivery
	PlanFailed
	UnrelatedFailure
	ChangedByNewerCommits

	// Drift checks.
	Drifted
	OutputsOutdated
	Unverified
	UnverifiedExternal
	UnverifiedSuperseded
	UnverifiedOverlapped
	UnverifiedPending
	ConvergeFirst
	NotSelected
	AppliedBeforeCheck
	RepairFailed
	RepairHeld
	RepairDestructive
)
