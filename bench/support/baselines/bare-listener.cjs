// Usage: node bare-listener.cjs PORT RESPONSE_HEX
// The baseline for startup time: listens and replies to any data with a fixed response. It is CommonJS
// because Node loads that faster than an ES module.
const [port, response] = process.argv.slice(2)

require('node:net')
  .createServer((socket) => {
    socket.on('data', () => socket.write(response, 'hex'))
    socket.on('error', () => {})
  })
  .listen(Number(port), '127.0.0.1')
