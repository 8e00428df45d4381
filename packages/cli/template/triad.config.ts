// Settings of the `triad` command. A round of a model may take 5 minutes, so `triad scale` and
// `triad restart` let a leaving worker run that long.
export default { drain: "5m" };
