image: ""
host: ""
subnets: []
replicas: 1
database:
  url: ""
  password: ""
