replicas: 2
image: ""
host: ""
