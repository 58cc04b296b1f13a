#!/usr/bin/env node
// The command `sealwatch` of an installed package. In JavaScript of long ago, so that an old Node can say that it is too old.
"use strict";

if (parseInt(process.versions.node, 10) >= 26) {
  void import("./main.js");
} else {
  process.stderr.write("sealwatch: this is Node " + process.versions.node + ", and sealwatch needs Node 26 or later\n");
  process.exitCode = 1;
}
