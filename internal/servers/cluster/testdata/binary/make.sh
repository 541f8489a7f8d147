# Builds the server and its files in the folder $1.
set -e
cp server.c cluster.toml "$1"
cd "$1"
mkdir bin lib etc share volume
echo 'int port(void) { return 8000; }' | gcc -shared -fPIC -xc -o lib/libport.so -
gcc -w -o bin/server server.c -Llib -lport -Wl,-rpath,'$ORIGIN/../lib'
cp bin/server bin/newer
printf hello | tee secret >etc/text
ln -s ../etc/text share/link
ln -s loop share/loop
