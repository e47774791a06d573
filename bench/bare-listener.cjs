// node bare-listener.cjs PORT ANSWER: what a start costs at the least with Node. It listens, and gives whoever sends
// something that answer, which is in hexadecimal. Node loads CommonJS faster than a module.
const [port, answer] = process.argv.slice(2)

require('node:net')
  .createServer((socket) => {
    socket.on('data', () => socket.write(answer, 'hex'))
    socket.on('error', () => {})
  })
  .listen(Number(port), '127.0.0.1')
