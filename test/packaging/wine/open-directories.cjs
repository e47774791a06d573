// Adds a rule of NTFS that Wine lacks: a directory cannot be renamed while it contains an open file.
const fs = require('node:fs')
const { dirname, resolve } = require('node:path')

const { open, openSync, closeSync, renameSync } = fs
/** The directory of each open descriptor. */
const directories = new Map()

fs.openSync = (path, ...args) => {
  const descriptor = openSync(path, ...args)
  directories.set(descriptor, dirname(resolve(`${path}`)))
  return descriptor
}
fs.open = (path, ...args) => {
  const done = args.pop()
  open(path, ...args, (error, descriptor) => {
    if (!error) directories.set(descriptor, dirname(resolve(`${path}`)))
    done(error, descriptor)
  })
}
fs.closeSync = (descriptor) => {
  directories.delete(descriptor)
  closeSync(descriptor)
}
fs.renameSync = (from, to) => {
  if (![...directories.values()].includes(resolve(from))) return renameSync(from, to)
  const error = new Error(`EPERM: operation not permitted, rename '${from}'`)
  throw Object.assign(error, { code: 'EPERM', syscall: 'rename' })
}
