export { randomBytes as secureBytes, randomInt as secureInt } from './crypto.js'
