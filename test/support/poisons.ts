// Makes the buffer pool overwrite released buffers. `#tap` imports this, and so does a program that hosts tested code.
Object.assign(globalThis, { SAMSA_POISONS: true })
