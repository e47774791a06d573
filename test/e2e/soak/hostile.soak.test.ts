// @timeout 5400

import { t } from '#tap'
import { testHostileClients } from '../cli/hostile-security.ts'

testHostileClients(t, 5)
