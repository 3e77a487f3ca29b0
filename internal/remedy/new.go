package remedy

// Converging returns the remedy that deploys some Units of an environment, or all of them.
func Converging(environment string, units ...string) Remedy {
	return Remedy{Operation: Converge, Environment: environment, Units: units}
}

// Resuming returns the remedy that deploys the published state of an environment, without reading documents.
func Resuming(environment string) Remedy {
	return Remedy{Operation: Converge, Environment: environment, Resumes: true}
}

// Reapplying returns the remedy that runs a Unit again.
func Reapplying(environment, unit string) Remedy {
	return Remedy{Operation: Reapply, Environment: environment, Name: unit}
}

// Holding returns the remedy that keeps the restored release of some Units after a lift.
func Holding(environment string, units []string) Remedy {
	return Remedy{Operation: KeepRestored, Environment: environment, Units: units, Reason: "unfixed"}
}

// ShowingStatus returns the remedy that prints the status of an environment.
func ShowingStatus(environment string) Remedy {
	return Remedy{Operation: ShowStatus, Environment: environment}
}
