export const isWindows = process.platform === 'win32'

/** Returns test options that skip a test on Windows. */
export const skipOnWindows = (reason: string) => ({ skip: isWindows && reason })

/** Returns test options that skip a test on other systems than Linux. */
export const skipUnlessLinux = (reason: string) => ({
  skip: process.platform !== 'linux' && reason,
})
