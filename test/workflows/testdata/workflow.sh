# Extends the project proven by a stage of two environments.
# The Unit site runs v1 in dev, staging-eu and staging-us.
for stage in staging-eu staging-us; do
	mkdir -p $environments/$stage/units
	sed "s/name: dev/name: $stage/" $environments/dev/environment.yaml >$environments/$stage/environment.yaml
done
for stage in dev staging-eu staging-us; do
	sed 's/net/site/g' $environments/dev/units/net.yaml >$environments/$stage/units/site.yaml
done
version v1 site
push
for stage in dev staging-eu staging-us; do
	converge $stage
done
