#!/usr/bin/env node
// The command `sealwatch` of an installed package. In JavaScript of long ago, so that an old Node can say that it is too old.
"use strict";

var version = process.versions.node.split(".").map(Number);
if (version[0] >= 24 || (version[0] === 22 && version[1] >= 19)) {
  void import("./main.js");
} else {
  process.stderr.write(
    "sealwatch: this is Node " + process.versions.node + ", and sealwatch needs 22.19 or later, or 24 or later\n",
  );
  process.exitCode = 1;
}
