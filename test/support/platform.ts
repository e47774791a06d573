export const isWindows = process.platform === 'win32'

/** Returns test options that skip a test on Windows. */
export const skipOnWindows = (reason: string) => ({ skip: isWindows && reason })

/** Returns test options that skip a test on other systems than Linux. */
export const skipUnlessLinux = (reason: string) => ({
  skip: process.platform !== 'linux' && reason,
})

/** Returns test options that skip a test under Wine, but not on Windows. */
export const skipUnderWine = (reason: string) => ({ skip: 'WINEHOMEDIR' in process.env && reason })
