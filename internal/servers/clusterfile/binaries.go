package clusterfile

var (
	keyBinary        = declare(serverKeys, "binary", aText(), about{doc: "A finished program.", example: `"/usr/bin/redis-server"`})
	keyImage         = declare(serverKeys, "image", aText(), about{doc: "The folder with its files.", example: `"image"`})
	keyCommandBinary = declare(commandKeys, "binary", aText(), about{doc: "A finished program.", example: `"/usr/bin/ovsdb-tool"`})
)
