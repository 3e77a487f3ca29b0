host: 1
password: 1
image: 1
memory: 1
port: 1
